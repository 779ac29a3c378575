using Swarm.Formats.Yaml;

namespace Swarm.Lab.Files;

/// <summary>Reads one fault of an experiment's timeline.</summary>
internal static class FaultReader
{
    private static readonly TimeSpan s_maxDelay = TimeSpan.FromSeconds(10);

    internal static FaultSetup Read(YamlSection section, Setup setup)
    {
        section.Require("kind", "kill");
        section.Require("at", "10s");
        FaultKind? kind = section.Choice<FaultKind>("kind");
        FaultSetup fault = new(kind ?? default, section.Duration("at") ?? default, section.Duration("for"));
        if (kind is null)
        {
            return fault;
        }

        if (fault.For == TimeSpan.Zero || fault.At + (fault.For ?? TimeSpan.Zero) >= setup.Timeout)
        {
            section.Error(
                "at",
                fault.For == TimeSpan.Zero ? "the fault lasts no time" : "the fault does not fit before the timeout",
                "change 'at' or 'for', or raise 'timeout'");
        }

        // The first key of each kind is required, and has an example.
        (string[] keys, string? example) = kind switch
        {
            FaultKind.Partition => (["direction"], null),
            FaultKind.Loss => (["share", "direction"], "1%"),
            FaultKind.Delay => (["by", "jitter", "direction"], "25ms"),
            FaultKind.SlowDisk => (["by"], "300ms"),
            FaultKind.ClockSkew => (["by"], "-30s"),
            FaultKind.ClockDrift or FaultKind.FailingJobs => (["share"], "10%"),
            FaultKind.Byzantine => (["behaviour"], "equivocate"),
            _ => ((string[])[], (string?)null),
        };
        string[] targets = kind == FaultKind.KillBroker ? [] : ["agents", "site"];
        section.Allow(["kind", "at", "for", .. targets, .. keys]);
        if (example is not null)
        {
            section.Require(keys[0], example);
        }

        fault = WithTargets(section, setup, fault) with
        {
            Direction = section.Choice<Direction>("direction") ?? Direction.Both,
            Share =
                section.Share("share", kind == FaultKind.ClockDrift ? -90 : 0, kind == FaultKind.Loss ? 95 : 100) ?? 0,
            By = section.Duration("by", isSigned: kind == FaultKind.ClockSkew) ?? default,
            Jitter = section.Duration("jitter") ?? default,
            Behaviour = section.Choice<Behaviour>("behaviour") ?? default,
        };
        if (kind != FaultKind.ClockSkew && fault.By + fault.Jitter > s_maxDelay)
        {
            section.Error("by", "the delay is longer than 10s", "lower it, or use a partition or a pause");
        }

        int affected = fault.Count ?? fault.Candidates.Count;
        if (affected == setup.Agents.Count && (kind == FaultKind.Partition || fault.Direction != Direction.Both))
        {
            section.Error("agents", "the fault needs agents on both sides", "name one side with 'agents' or 'site'");
        }
        else if (affected == setup.Agents.Count && fault.IsRouted)
        {
            section.Error("agents", "no link would be left", "choose some with 'agents' or 'site', or use a partition");
        }
        else if (affected == 1 && kind == FaultKind.CutLink)
        {
            section.Error("agents", "a link has two ends", "write 'agents: 2', or a list of two names");
        }
        else if (affected == setup.Agents.Count && fault.For is null
            && kind is FaultKind.Kill or FaultKind.Crash or FaultKind.Pause)
        {
            section.Error("agents", "no agent would be left", "choose some with 'agents' or 'site', or add 'for'");
        }

        return fault;
    }

    private static FaultSetup WithTargets(YamlSection section, Setup setup, FaultSetup fault)
    {
        if (fault.Kind == FaultKind.KillBroker)
        {
            return fault with { Candidates = [0] };
        }

        string? site =
            section.Choice("site", [.. setup.Agents.Select(agent => setup.Sites.Names[agent.Site]).Distinct()]);
        int[] candidates =
            [.. Enumerable.Range(0, setup.Agents.Count)
                .Where(i => site is null || setup.Sites.Names[setup.Agents[i].Site] == site)];
        List<string> names = [.. candidates.Select(agent => setup.Agents[agent].Name)];
        if (section.Take("agents")?.Items is not null)
        {
            HashSet<string?> named = [.. section.Texts("agents").Select(name => section.OneOf("agents", name, names))];
            return fault with
            {
                Candidates = [.. candidates.Where(agent => named.Contains(setup.Agents[agent].Name))],
                Count = named.Count == 0 ? 0 : null,
            };
        }

        return fault with
        {
            Candidates = candidates,
            Count = section.Text("agents") == "all" ? null : section.Parse(
                "agents",
                $"a number up to {candidates.Length}, a percentage, all, or a list of names such as "
                + $"[{names.LastOrDefault()}]",
                text => CountOf(text, candidates.Length)),
        };
    }

    // A share is rounded, but never to none.
    private static int? CountOf(string text, int all) =>
        text.EndsWith('%') && Fields.NumberOf(text[..^1], 0, 100) is { } percent
            ? Math.Max(Math.Sign(percent), (int)((all * percent / 100) + 0.5))
            : int.TryParse(text, out int count) && count >= 0 && count <= all ? count : null;
}
