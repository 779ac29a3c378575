#!/usr/bin/env -S swarm campaign run

using Swarm.Sdk;
using static Swarm.Sdk.StepFile;

var c = new Campaign("federated");
string? poisoned = c.Parameter<string?>("poison", "The beamline that attacks", null);
string accept = c.Parameter("accept", "The updates that count: majority or all", "majority");
int seed = c.Parameter("seed", "The seed of the held-out frames", 7);

string[] beamlines = ["north", "east", "west"];
TimeSpan patience = TimeSpan.FromSeconds(10);
int checks = 0;

Output agreed = c.Step("start").Run("beamline", "begin", "--out", Out("history.json")).Copies(2).Output["history.json"];
for (int round = 1; round <= 30; round++)
{
    // 1. Each beamline trains the agreed model on its own frames, and shares only the change of the weights.
    var trains = AtEach("train", round, name => ["--history", agreed, Attack(name)]);
    Input[] updates = Gather(trains, "train", "updates");

    // 2. Each tries all updates on its own validation frames, and votes on them.
    var votes = AtEach("vote", round, name => ["--history", agreed, "--updates", "updates", Attack(name)], updates);

    // 3. Whichever agent wins the step averages the updates that most accept. The log admits one result.
    var agree = c.Step("agree", round).Bash($"""
        beamline agree --history {agreed} --updates updates --votes votes --accept {accept} \
            --out {Out("history.json")} --done {Out("done")}
        """).Reads([.. updates, .. Gather(votes, "vote", "votes")]).Copies(2);

    // A step on a dead beamline would wait for its return, so the others repeat the round without it.
    if (!await EndsWithAllAsync(agree))
    {
        Array.ForEach([.. trains, .. votes, agree], step => step.Cancel());
        continue;
    }

    agreed = agree.Output["history.json"];
    if (bool.Parse(await agree.Output["done"].ReadTextAsync()))
    {
        break;
    }
}

// For comparison, each beamline also trains by itself.
c.Step("evaluate").Bash($"beamline evaluate --history {agreed} --alone alone --seed {seed} --out .")
    .Reads(Gather(AtEach("alone", 1, _ => []), "alone", "alone"))
    .Writes(Result("model.json"), Result("models.csv"), Result("rounds.csv"));

// Runs a step where each beamline's frames are.
Activity[] AtEach(string step, int round, Func<string, object[]> options, params Input[] inputs) =>
[
    .. beamlines.Select(name => c.Step(step, name, round)
        .Run("beamline", step, "--frames", new Input($"{name}://frames.bin"), options(name), "--out", Out(step))
        .Reads(inputs).On(name)),
];

// The results of such steps in one folder.
Input[] Gather(Activity[] steps, string file, string folder) =>
    [.. steps.Zip(beamlines, (step, name) => step.Output[file].As($"{folder}/{name}"))];

string[] Attack(string beamline) => beamline == poisoned ? ["--poison", "10"] : [];

// Waits for a step. While that takes long, it calls the beamlines, and drops the first that does not answer.
async Task<bool> EndsWithAllAsync(Activity step)
{
    while (!await EndsInTimeAsync(step))
    {
        foreach (string name in beamlines)
        {
            var call = c.Step("call", name, checks).Run("true").On(name);
            if (!await EndsInTimeAsync(call))
            {
                call.Cancel();
                beamlines = [.. beamlines.Except([name])];
                return false;
            }
        }
    }

    return true;
}

async Task<bool> EndsInTimeAsync(Activity step)
{
    var deadline = c.Step("deadline", ++checks).Delay(patience);
    Task end = step.WaitAsync();
    if (await Task.WhenAny(end, deadline.WaitAsync()) != end)
    {
        return false;
    }

    deadline.Cancel();
    await end;
    return true;
}
