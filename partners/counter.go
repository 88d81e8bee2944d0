package partners

// Counter returns the change counter of the loaded configuration, or 0 before the first load.
func (d *Directory) Counter() int64 {
	if v := d.current.Load(); v != nil {
		return v.counter
	}
	return 0
}
