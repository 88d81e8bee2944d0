package main

import (
	"bytes"
	"cmp"
	"image"
	"image/color"
	"image/draw"
	"image/png"
	"maps"
	"os"
	"slices"
)

// saveForManual writes a screenshot with a palette of 256 colours, which takes about a third of the space.
func (b browser) saveForManual(file string) error {
	if err := b.save(file, manualView, false); err != nil {
		return err
	}
	data, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	full, err := png.Decode(bytes.NewReader(data))
	if err != nil {
		return err
	}
	var small bytes.Buffer
	if err := (&png.Encoder{CompressionLevel: png.BestCompression}).Encode(&small, withPalette(full)); err != nil {
		return err
	}
	return os.WriteFile(file, small.Bytes(), 0o644)
}

// The commonest colours are kept exactly. Each further one must differ from those before it, or the many greys of
// anti-aliased text would displace the colours of the badges.
const exactColours, minDistance = 24, 14

func distance(a, b color.RGBA) int {
	apart := func(x, y uint8) int { return int(max(x, y) - min(x, y)) }
	return max(apart(a.R, b.R), apart(a.G, b.G), apart(a.B, b.B))
}

// withPalette reduces an image to 256 colours.
func withPalette(full image.Image) *image.Paletted {
	bounds := full.Bounds()
	rgba := image.NewRGBA(bounds)
	draw.Draw(rgba, bounds, full, bounds.Min, draw.Src)
	counts := map[color.RGBA]int{}
	for p := range slices.Chunk(rgba.Pix, 4) {
		counts[color.RGBA{R: p[0], G: p[1], B: p[2], A: p[3]}]++
	}
	colours := slices.SortedFunc(maps.Keys(counts), func(a, b color.RGBA) int { return cmp.Compare(counts[b], counts[a]) })
	var palette color.Palette
	for i, c := range colours {
		if len(palette) < 256 && (i < exactColours || distance(c, palette.Convert(c).(color.RGBA)) > minDistance) {
			palette = append(palette, c)
		}
	}
	nearest := map[color.RGBA]uint8{}
	for _, c := range colours {
		nearest[c] = uint8(palette.Index(c))
	}
	out := image.NewPaletted(bounds, palette)
	for y := bounds.Min.Y; y < bounds.Max.Y; y++ {
		for x := bounds.Min.X; x < bounds.Max.X; x++ {
			out.SetColorIndex(x, y, nearest[rgba.RGBAAt(x, y)])
		}
	}
	return out
}
