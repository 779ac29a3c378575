// The template of a trigger: it runs once for each frame that the instrument writes. run.sh adds the trigger.

using Swarm.Sdk;

Input plan = new("instrument://scan/plan.json", "previous.json");

var campaign = new Campaign("facility");

// 1. The instrument checks the frame's quality, so that a useless frame never crosses the network.
Activity check = campaign
    .Bash("check", $"beamline check --frame {Trigger.File} --out usable; cp {Trigger.File} frame.pgm")
    .Writes("usable", "frame.pgm").On("instrument");

Activity decide = campaign.If(
    "decide",
    check.Output["usable"],
    body =>
    {
        // 2. Any agent of the edge cluster denoises and classifies it.
        Activity denoise = body
            .Shell("denoise", $"beamline denoise --frame {check.Output["frame.pgm"]} --out clean.pgm")
            .Writes("clean.pgm").On("tag:edge");
        Activity classify = body
            .Shell("classify", "beamline classify --frame clean.pgm --classifier classifier.json --out phases.json")
            .Reads(denoise.Output, "instrument://scan/classifier.json").Writes("phases.json").On("tag:edge");

        // 3. The HPC agent reconstructs the sample from all measurements so far, and chooses the next position.
        return body
            .Shell("reconstruct", "beamline reconstruct --plan previous.json --phases phases.json --out plan.json")
            .Reads(plan, classify.Output).Writes("plan.json").On("hpc");
    },
    otherwise: body => body
        .Shell("retake", "beamline retake --plan previous.json --out plan.json")
        .Reads(plan).Writes("plan.json").On("instrument")).On("instrument");

// 4. The new plan replaces the old one. The instrument waits for that, so no two frames read the same plan.
campaign.Transfer("steer", from: decide.Output["plan.json"], to: "instrument://scan");

await campaign.DispatchAsync();
