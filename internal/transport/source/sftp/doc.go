// Package sftp fetches files from a directory on an SFTP server and uploads replies to it.
//
// Nothing on the server changes until a file's content is committed. The file is then renamed to NAME.edigw-XXXXXXXX,
// compared with the one that was read, and archived or deleted. The rename takes it out of the way of a new upload
// with the same name, which could otherwise be removed unread. The new name is still eligible for polling, so a crash
// at any step causes at most a duplicate delivery, which the gateway deduplicates.
//
// An upload that stalls between two interchanges looks complete. Unless a file has a ready marker, it is therefore
// deleted only after it has been renamed and has stayed unchanged for a day; see dropfolder.Tracker.
//
// The rules for complete files and the archive layout are those of package dropfolder.
package sftp
