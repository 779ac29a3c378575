#!/usr/bin/env -S swarm campaign run

using Swarm.Sdk;

var campaign = new Campaign("zambeze");

campaign.Step("simulate").Run("B://simulate.sh")
    .LeavesIn("@agentdir/images");

campaign.Step("train").Python("A://train.py").By("dask")
    .Reads("@agentdir/images", "B://thresholds.txt")
    .WorksIn("@agentdir/tmp")
    .LeavesIn("@workingdir/models");

Activity best = campaign.Step("choose").Python("A://choose.py", "--metric", "errors")
    .Reads("@workingdir/models")
    .LeavesIn("@agentdir/models");

campaign.Transfer("publish", from: best.Output, to: "C://user/repository");

CampaignRun run = await campaign.DispatchAsync();
return (await run.Completion).Succeeded ? 0 : 1;
