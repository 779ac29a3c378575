using System.Text.Json;
using System.Text.RegularExpressions;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;
using Swarm.TestCampaign;

namespace Swarm.EndToEndTests.Histories;

/// <summary>Compares what the swarm did in a round with what the reference expects.</summary>
internal sealed class RoundChecks(Expectation expected, Observation actual)
{
    internal IEnumerable<Mismatch> All() =>
        [.. States(), .. Exit(), .. Runs(), .. Places(), .. Results(), .. Transfers(), .. Analysis()];

    private static string Quote(string? content) => content is null ? "nothing"
        : JsonSerializer.Serialize(content.Length > 200 ? $"{content[..200]} ({content.Length} bytes)" : content);

    private IEnumerable<Mismatch> States()
    {
        Dictionary<string, ActivitySummary> rows = actual.Report.Activities.ToDictionary(row => row.Name);
        foreach ((string name, Outcome outcome) in expected.Activities.Where(one => one.Value.Step.Hook is null))
        {
            ActivitySummary? row = rows.GetValueOrDefault(name);
            if (row?.State != outcome.State)
            {
                yield return new("state", $"{name} is {row?.State.ToString() ?? "absent"}, not {outcome.State}"
                    + (row?.Message is [_, ..] ? $" ({row.Code}: {row.Message})" : ""));
            }
        }

        foreach (string name in rows.Keys.Except(expected.Activities.Keys))
        {
            if (!name.Split('.').Contains("expand"))
            {
                yield return new("state", $"{name} should not exist");
            }
        }
    }

    private IEnumerable<Mismatch> Exit()
    {
        int code = Unavailable().Length > 0 ? ExitCode.NotFound : expected.Exit;
        if (actual.Command.ExitCode != code)
        {
            string last = actual.Command.Error.Split('\n')[^1];
            yield return new("exit code", $"{actual.Command.ExitCode}, not {code}: {last}");
        }
    }

    private IEnumerable<Mismatch> Runs()
    {
        ILookup<string, Witness> runs = actual.Runs.ToLookup(run => run.Activity);
        foreach (IGrouping<string, Witness> unknown in runs.Where(
            one => !expected.Activities.ContainsKey(one.Key.Replace(Witness.SavedSuffix, ""))))
        {
            yield return new("ran", $"{unknown.Key} ran, and should not exist");
        }

        foreach ((string name, Outcome outcome) in expected.Activities)
        {
            int count = outcome.Runs.Count(run => run.Activity == name);
            int ran = runs[name].Count();
            int most = outcome.Need switch
            {
                Need.Must => count,
                Need.May => count + outcome.Step.Retries,
                _ => 0,
            };
            if (outcome.Need == Need.Must && ran < count)
            {
                yield return new("did not run", $"{name} ran {ran} times, not {count}");
            }

            if (ran > most && !outcome.MayRepeat)
            {
                yield return new("ran", $"{name} ran {ran} times, not {most}");
            }

            if (runs[name].Any(run => outcome.Runs.All(right => right.Seen != run.Seen)))
            {
                yield return new("inputs", $"{name} ran with other inputs than in the reference");
            }

            // A failed attempt saves no checkpoint, and a lost agent may take outputs with it.
            bool mustContinue = actual.LostAgents.Count == 0 && outcome.Step.Retries == 0;
            if (mustContinue && runs[name + Witness.SavedSuffix].Count() > 1)
            {
                yield return new("checkpoint", $"{name} did not continue from its checkpoint");
            }
        }
    }

    private IEnumerable<Mismatch> Places()
    {
        foreach (ActivitySummary row in actual.Report.Activities)
        {
            string[] agents = [.. actual.Runs.Where(run => run.Activity == row.Name && run.Agent.Length > 0)
                .Select(run => run.Agent)];
            if (expected.Activities.GetValueOrDefault(row.Name)?.Step.Tag is { } tag
                && !agents.All(agent => HistoryAgents.HasTag(agent, tag)))
            {
                yield return new("place", $"{row.Name} needs the tag {tag}, and ran on {string.Join(", ", agents)}");
            }

            if (agents.Length > 0 && row is { State: ActivityState.Completed, IsReused: false }
                && !agents.Contains(row.Agent.Replace("site:", "")))
            {
                yield return new("place", $"{row.Name} is shown on {row.Agent}, and ran on {agents[^1]}");
            }
        }
    }

    private IEnumerable<Mismatch> Results()
    {
        string[] unavailable = Unavailable();
        FileTree right = new(expected.Results.Entries.Where(entry => !unavailable.Contains(entry.Key.Split('/')[0])));
        return Compare("results", right, actual.Results, actual.Command.Error);
    }

    private IEnumerable<Mismatch> Transfers() => expected.Activities.Values
        .Where(outcome => outcome is { IsCompleted: true, Step.Kind: StepKind.Transfer })
        .SelectMany(outcome => Compare(
            "destination",
            outcome.Outputs,
            actual.Published.At(outcome.Step.Writes[0]).Under(outcome.Step.Name),
            actual.DestinationWarnings));

    // The final outputs that went with a lost agent and had no copy. The command must name them and exit with 4.
    private string[] Unavailable() =>
    [
        .. actual.Report.Activities.Where(row => actual.LostAgents.Except(actual.Remade).Contains(row.Agent))
            .Select(row => row.Name)
            .Where(name => expected.Activities.GetValueOrDefault(name) is not { Step.Copies: > 1 })
            .Where(name => expected.Results.At(name).Files.Except(actual.Results.At(name).Files).Any()),
    ];

    // Other files must be among the warnings, unless those are null.
    private static IEnumerable<Mismatch> Compare(string check, FileTree right, FileTree found, string? warnings)
    {
        foreach ((string path, string content) in right.Entries)
        {
            string? other = found.Entries.GetValueOrDefault(path);
            if (other != content)
            {
                yield return new(check, $"{path} has {Quote(other)}, not {Quote(content)}");
            }
        }

        foreach (string path in found.Files.Except(right.Files).Where(path => path.Split('/')[0] != ".swarm-old"))
        {
            if (warnings is not null && !IsNamed(path, warnings))
            {
                yield return new($"stale {check}", $"{path} is not of this round, and the command does not name it");
            }
        }
    }

    // A warning may name the activity's folder instead, and counts the files after the first few.
    private static bool IsNamed(string path, string warnings) =>
        Regex.IsMatch(warnings, $@"{Regex.Escape(path)}|'{Regex.Escape(path.Split('/')[0])}/'|' and \d+ more");

    private IEnumerable<Mismatch> Analysis()
    {
        string? state = actual.Analysis.GetProperty("state").GetString();
        if (state != expected.State.ToString())
        {
            yield return new("analyze", $"it says {state}, not {expected.State}");
        }

        JsonElement[] errors = [.. actual.Analysis.GetProperty("findings").EnumerateArray()
            .Where(finding => finding.GetProperty("severity").GetString() == "error")];
        if (errors.Length > 0 && expected.State == ActivityState.Completed)
        {
            yield return new("analyze", $"it finds an error: {errors[0].GetProperty("title")}");
        }

        string[] blamed = [.. errors.SelectMany(finding => finding.GetProperty("activities").EnumerateArray())
            .Select(name => name.GetString()!)];
        foreach ((string name, Outcome outcome) in expected.Activities)
        {
            if (blamed.Contains(name) ? outcome.IsCompleted : outcome.State == ActivityState.Failed)
            {
                yield return new("analyze", $"it blames [{string.Join(", ", blamed)}]; {name} is {outcome.State}");
            }
        }
    }
}
