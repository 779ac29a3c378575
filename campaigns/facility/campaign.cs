// The program of a trigger: it runs once for each frame that the instrument writes. run.sh adds the trigger.

using Swarm.Sdk;
using static Swarm.Sdk.StepFile;

Input plan = "instrument://scan/plan.json";
Input classifier = "instrument://scan/classifier.json";

var c = new Campaign("facility") { Detached = new() { On = "instrument", Data = ["instrument://scan"] } };

// 1. The instrument checks the frame's quality, so that a useless frame never crosses the network.
var check = c.Step("check")
    .Bash($"beamline check --frame {Trigger.File} --out {Out("usable")}; cp {Trigger.File} {Out("frame.pgm")}")
    .On("instrument");

Activity decide;
if (bool.Parse(await check.Output["usable"].ReadTextAsync()))
{
    // 2. Any agent of the edge cluster denoises and classifies it.
    var clean = c.Step("denoise")
        .Bash($"beamline denoise --frame {check.Output["frame.pgm"]} --out {Out("clean.pgm")}").On("tag:edge");
    var phases = c.Step("classify")
        .Bash($"beamline classify --frame {clean} --classifier {classifier} --out {Out("phases.json")}")
        .On("tag:edge");

    // 3. The HPC agent reconstructs the sample from all measurements so far, and chooses the next position.
    decide = c.Step("reconstruct")
        .Bash($"beamline reconstruct --plan {plan} --phases {phases} --out {Out("plan.json")}").On("hpc");
}
else
{
    decide = c.Step("retake").Bash($"beamline retake --plan {plan} --out {Out("plan.json")}").On("instrument");
}

// 4. The new plan replaces the old one. The instrument waits for that, so no two frames read the same plan.
c.Transfer("steer", from: decide.Output["plan.json"], to: "instrument://scan");
