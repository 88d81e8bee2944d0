package docread

import (
	"context"
	"slices"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/store/documents"
)

// packagesPerRow bounds the packages of a page, in proportion to its rows.
const packagesPerRow = 3

// addPackages reads the packages of a page whose lines have been read: those that contain its lines, the empty ones in
// its range, and the packages around both. A package thus never looks empty because its contents are on another page.
func (r Reader) addPackages(ctx context.Context, p *Page, rows Range) (err error) {
	if p.PackageCount == 0 || rows.Count == 0 {
		return nil
	}
	if len(p.Lines) == p.LineCount && rows.Offset == 0 && p.PackageCount <= rows.Count {
		p.Packages, err = r.Store.Packages(ctx, p.Stored, 0, p.PackageCount)
		for i := range p.Packages {
			p.PackagePositions = append(p.PackagePositions, i+1)
		}
		return err
	}
	parents, filled, err := r.nesting(ctx, p.Stored)
	if err != nil {
		return err
	}
	shown := map[int]bool{}
	var level []int
	for i := range p.Lines {
		level = append(level, p.Lines[i].Package)
	}
	for at := rows.Offset + 1; at <= min(rows.Offset+rows.Count, p.PackageCount); at++ {
		if !filled[at] {
			level = append(level, at)
		}
	}
	for len(level) > 0 { // from the inside out, so that the limit drops only the outermost packages
		var around []int
		for _, at := range level {
			if at > 0 && at <= p.PackageCount && !shown[at] && len(shown) < packagesPerRow*rows.Count {
				shown[at] = true
				p.PackagePositions = append(p.PackagePositions, at)
				around = append(around, parents[at])
			}
		}
		level = around
	}
	slices.Sort(p.PackagePositions)
	var batch []model.Package
	offset := 0 // of the batch
	for _, at := range p.PackagePositions {
		if at > offset+len(batch) {
			offset = at - 1
			if batch, err = r.Store.Packages(ctx, p.Stored, offset, documents.RowsAtOnce); err != nil {
				return err
			}
		}
		p.Packages = append(p.Packages, batch[at-1-offset])
	}
	return nil
}

// nesting returns the parent of each of d's packages, and whether it contains a line or a package, by position from 1.
func (r Reader) nesting(ctx context.Context, d *documents.Stored) (parents []int, filled []bool, err error) {
	parents, filled = make([]int, 1, d.PackageCount+1), make([]bool, d.PackageCount+1)
	fill := func(at int) {
		if at > 0 && at < len(filled) {
			filled[at] = true
		}
	}
	for offset := 0; offset < d.PackageCount; offset += documents.RowsAtOnce {
		batch, err := r.Store.Packages(ctx, d, offset, documents.RowsAtOnce)
		if err != nil {
			return nil, nil, err
		}
		for i := range batch {
			parents = append(parents, batch[i].Parent)
			fill(batch[i].Parent)
		}
	}
	err = documents.EachLine(ctx, r.Store.Pool, d.Partner, []uuid.UUID{d.ID}, func(_ uuid.UUID, l *model.Line) { fill(l.Package) })
	return parents, filled, err
}
