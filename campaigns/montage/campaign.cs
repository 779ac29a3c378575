#!/usr/bin/env -S swarm campaign run

using Swarm.Sdk;
using static Swarm.Sdk.StepFile;

var c = new Campaign("montage");
var side = c.Parameter("side", "The number of exposures along each side, from 2 to 9", 3);

// Reads adds the files that a script uses without being told.
var sky = c.Step("observe").Run("./observe.sh", side, Out("raw")).Reads("exposure.awk");
var region = c.Step("region").Bash($"./list.sh {sky} raw.tbl; mMakeHdr raw.tbl {Out("region.hdr")}").Reads("list.sh");

// One activity for each exposure. Its outputs are gathered as NAME/NAME.fits and NAME/NAME_area.fits.
var projected = c.ForEachFile("project", sky.Output["raw"], (body, image) => body.Step("reproject")
    .Run("mProjectPP", image, Out($"{image.Stem}.fits"), region).Writes(Out($"{image.Stem}_area.fits")));

var overlaps = c.Step("overlaps")
    .Run("./overlaps.sh", projected, Out("projected.tbl"), Out("pairs.txt")).Reads("list.sh");

// The overlap table decides how many activities follow, and which two images each one reads.
var fits = c.ForEachLine("fit", overlaps.Output["pairs.txt"], (body, pair) => body.Step("pair")
    .Run("./fit.sh", pair[0], pair[1], projected.Output[pair[2]], projected.Output[pair[3]], region, Out("fit.tbl")));

var model = c.Step("model").Run("./model.sh", overlaps.Output["projected.tbl"], fits, Out("planes.txt"));

var corrected = c.ForEachLine("correct", model.Output["planes.txt"], (body, plane) => body.Step("subtract").Bash($"""
    mBackground {projected.Output[plane[0]]}/{plane[0]}.fits {Out($"{plane[0]}.fits")} {plane[1]} {plane[2]} {plane[3]}
    """).Writes(Out($"{plane[0]}_area.fits")));

c.Step("mosaic").Run("./mosaic.sh", corrected, region, Result("mosaic.fits"), Result("mosaic.png")).Reads("list.sh");

CampaignRun run = await c.DispatchAsync();
return (await run.Completion).Succeeded ? 0 : 1;
