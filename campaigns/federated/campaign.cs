#!/usr/bin/env -S swarm campaign run

using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;
using static Swarm.Sdk.StepFile;

string? poisoned = Word("--poison");
string accept = Word("--accept") ?? "majority";
string seed = Word("--seed") ?? "7";
string[] beamlines = ["north", "east", "west"];

// The agents run all rounds by themselves. But an activity that is placed on a dead agent waits for its return, so
// this program then starts a new campaign with the remaining beamlines, from the last agreed model.
using SwarmClient client = SwarmClient.Connect();
Input? agreed = null;
while (true)
{
    using CampaignRun run = await Training(beamlines, agreed).DispatchAsync();
    string[] alive = beamlines;
    while (alive.Length == beamlines.Length)
    {
        if (await Task.WhenAny(run.Completion, Task.Delay(500)) == run.Completion)
        {
            return (await run.Completion).Succeeded ? 0 : 1;
        }

        IEnumerable<AgentEntry> members =
            (await client.AgentsAsync()).Agents.Where(agent => agent.State is "self" or "member" or "suspected");
        alive = [.. beamlines.Intersect(members.Select(member => member.Agent))];
    }

    await run.CancelAsync($"lost {string.Join(", ", beamlines.Except(alive))}");
    beamlines = alive;
    agreed = await LastAgreedAsync(run) ?? agreed;
}

Campaign Training(string[] members, Input? history)
{
    var c = new Campaign("federated");
    var start = history is { } earlier
        ? c.Step("start").Run("cp", earlier.As("earlier.json"), Out("history.json"))
        : c.Step("start").Run("beamline", "begin", "--out", Out("history.json"));

    var rounds = c.Repeat("round", start, max: 30, (body, round) =>
    {
        Output before = round.Previous["history.json"];

        // 1. Each beamline trains the agreed model on its own frames, and shares only the change of the weights.
        Input[] updates = AtEach(body, "train", "updates", name => ["--history", before, Attack(name)]);

        // 2. Each tries all updates on its own validation frames, and votes on them.
        Input[] votes = AtEach(
            body, "vote", "votes", name => ["--history", before, "--updates", "updates", Attack(name)], updates);

        // 3. Whichever agent wins the activity averages the updates that most accept. The log admits one result.
        return body.Step("agree").Bash($"""
            beamline agree --history {before} --updates updates --votes votes --accept {accept} \
                --out {Out("history.json")} --done {Out("done")}
            """).Reads([.. updates, .. votes]).Output["done"];
    });

    // For comparison, each beamline also trains by itself.
    c.Step("evaluate")
        .Bash($"beamline evaluate --history {rounds.Output["history.json"]} --alone alone --seed {seed} --out .")
        .Reads(AtEach(c, "alone", "alone", _ => []))
        .Writes(Result("model.json"), Result("models.csv"), Result("rounds.csv"));
    return c;

    // Runs a step where each beamline's frames are. Readers get the results in one folder.
    Input[] AtEach(Campaign scope, string step, string folder, Func<string, object[]> options, params Input[] inputs) =>
    [
        .. members.Select(name => scope.Step(step, name)
            .Run("beamline", step, "--frames", new Input($"{name}://frames.bin"), options(name), "--out", Out(step))
            .Reads(inputs).On(name).Output[step].As($"{folder}/{name}")),
    ];
}

string[] Attack(string beamline) => beamline == poisoned ? ["--poison", "10"] : [];

// The newest history that a surviving agent holds.
async Task<Input?> LastAgreedAsync(CampaignRun run)
{
    foreach (ActivitySummary step in (await client.ListActivitiesAsync(run.Id).ToListAsync()).AsEnumerable().Reverse())
    {
        if (step.State == ActivityState.Completed && step.Name.Contains(".agree")
            && (await run[step.Name].Output["history.json"].LocateAsync()).Locations
                .Any(location => beamlines.Contains(location.Agent)))
        {
            return Campaign.OutputOf(run.Id, step.Name, "history.json");
        }
    }

    return null;
}

string? Word(string name) =>
    Array.IndexOf(args, name) is >= 0 and int at && at + 1 < args.Length ? args[at + 1] : null;
