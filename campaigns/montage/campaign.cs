#!/usr/bin/env -S swarm campaign run

using Swarm.Sdk;

string side = args is ["--side", var given] ? given : "3";

var campaign = new Campaign("montage");

Activity sky = campaign.Run("observe", "./observe.sh", side).Reads("observe.sh", "exposure.awk").Writes("raw");

Activity region = campaign
    .Bash("region", "./list.sh raw raw.tbl; mMakeHdr raw.tbl region.hdr", program: "list.sh")
    .Reads(sky.Output)
    .Writes("region.hdr");

// One activity for each exposure. Its outputs are gathered as NAME/NAME.fits and NAME/NAME_area.fits.
Activity projected = campaign.ForEachFile("project", sky.Output["raw"], (body, image) => body
    .Run("image", "mProjectPP", "exposure", $"{image.Stem}.fits", "region.hdr")
    .Reads(image.Content.As("exposure"), region.Output)
    .Writes($"{image.Stem}.fits", $"{image.Stem}_area.fits"));

Activity overlaps = campaign
    .Shell("overlaps", "./overlaps.sh", script: "overlaps.sh")
    .Reads("list.sh", projected.Output.As("projected"))
    .Writes("projected.tbl", "pairs.txt");

// The overlap table decides how many activities follow, and which two images each one reads.
Activity fits = campaign.ForEachLine("fit", overlaps.Output["pairs.txt"], (body, pair) => body
    .Run("pair", "./fit.sh", pair[0], pair[1], pair[2], pair[3])
    .Reads("fit.sh", projected.Output[pair[2]].As("plus"), projected.Output[pair[3]].As("minus"), region.Output)
    .Writes("fit.tbl"));

Activity model = campaign
    .Shell("model", "./model.sh", script: "model.sh")
    .Reads(overlaps.Output["projected.tbl"], fits.Output.As("fits"))
    .Writes("planes.txt");

Activity corrected = campaign.ForEachLine("correct", model.Output["planes.txt"], (body, plane) => body
    .Run("image", "mBackground", $"in/{plane[0]}.fits", $"{plane[0]}.fits", plane[1], plane[2], plane[3])
    .Reads(projected.Output[plane[0]].As("in"))
    .Writes($"{plane[0]}.fits", $"{plane[0]}_area.fits"));

campaign
    .Shell("mosaic", "./mosaic.sh", script: "mosaic.sh")
    .Reads("list.sh", corrected.Output.As("parts"), region.Output)
    .Writes("mosaic.fits", "mosaic.png");

CampaignRun run = await campaign.DispatchAsync();
return (await run.Completion).Succeeded ? 0 : 1;
