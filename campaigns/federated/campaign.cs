#!/usr/bin/env -S swarm campaign run

using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;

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
    var campaign = new Campaign("federated");
    Activity start = history is { } earlier
        ? campaign.Shell("start", "cp earlier.json history.json").Reads(earlier.As("earlier.json"))
        : campaign.Shell("start", "beamline begin --out history.json");

    Activity rounds = campaign.Repeat("round", start.Writes("history.json"), max: 30, (body, round) =>
    {
        Output before = round.Previous["history.json"];

        // 1. Each beamline trains the agreed model on its own frames, and shares only the change of the weights.
        Input[] updates = AtEach(body, "train", "updates", name => $"--history {before} {Attack(name)}");

        // 2. Each tries all updates on its own validation frames, and votes on them.
        Input[] votes = AtEach(
            body, "vote", "votes", name => $"--history {before} --updates updates {Attack(name)}", updates);

        // 3. Whichever agent wins the activity averages the updates that most accept. The log admits one result.
        return body
            .Shell("agree", $"beamline agree --history {before} --updates updates --votes votes --accept {accept} "
                + "--out history.json --done done")
            .Reads([.. updates, .. votes]).Writes("history.json", "done").Output["done"];
    });

    // For comparison, each beamline also trains by itself.
    campaign
        .Shell("evaluate", $"beamline evaluate --history history.json --alone alone --seed {seed} --out .")
        .Reads([rounds.Output["history.json"], .. AtEach(campaign, "alone", "alone", _ => "")])
        .Writes("model.json", "models.csv", "rounds.csv");
    return campaign;

    // Runs a step where each beamline's frames are. Readers get the results in one folder.
    Input[] AtEach(Campaign scope, string step, string folder, Func<string, string> options, params Input[] inputs) =>
    [
        .. members.Select(name => scope
            .Shell($"{step}-{name}", $"beamline {step} --frames frames.bin {options(name)} --out {step}.json")
            .Reads([$"{name}://frames.bin", .. inputs]).Writes($"{step}.json").On(name)
            .Output[$"{step}.json"].As($"{folder}/{name}")),
    ];
}

string Attack(string beamline) => beamline == poisoned ? "--poison 10" : "";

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
