using System.Diagnostics;

namespace Swarm.Benchmarks.Lab;

/// <summary>
/// Applies each link fault until the affected agents are removed, then clears it until they rejoin. No healthy agent
/// may be removed meanwhile.
/// </summary>
internal sealed class LabFaults(LabSwarm lab, BenchmarkReport figures)
{
    // The log event id of a view change.
    private const int View = 1023;

    private static readonly TimeSpan s_timeout = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan s_flip = TimeSpan.FromSeconds(20);

    // This agent is never faulted; its log provides the views.
    private readonly string _witness = lab.Agents[1];

    /// <summary>Every tenth agent, excluding the broker's and the witness.</summary>
    internal IReadOnlyList<string> Chosen { get; } = [.. lab.Agents.Where((_, i) => i % 10 == 2)];

    /// <summary>Runs the faults in sequence.</summary>
    internal async Task RunAsync(CancellationToken ct)
    {
        string one = Chosen[0];
        await TryAsync("mute", Chosen, [.. Chosen.Select(agent => $"{agent} * 100")], ct);
        await TryAsync("deaf", [one], [$"* {one} 100"], ct);
        await TryAsync("egress", [one], [$"{one} * 80"], ct);
        await TryAsync("ingress", [one], [$"* {one} 80"], ct);
        await FlipAsync(one, ct);
    }

    /// <summary>Applies a fault and measures the time until the affected agents are removed.</summary>
    internal async Task WhenOutAsync(string name, IReadOnlyList<string> faulty, Action applyFault, CancellationToken ct)
    {
        int before = Views().Length;
        DateTime began = DateTime.UtcNow;
        applyFault();
        await WhenAsync(
            $"{string.Join(", ", faulty)} out", () => Views()[before..].Any(view => AreOut(faulty, view.Text)), ct);
        (DateTime At, string Text)[] views = Views()[before..];
        int last = Array.FindIndex(views, view => AreOut(faulty, view.Text));
        figures.Add($"lab.{name}.seconds", (views[last].At - began).TotalSeconds,
            $"s until {faulty.Count} are out");
        figures.Add($"lab.{name}.views", last + 1, "changes of the view for them");
        figures.Add($"lab.{name}.healthy", HealthyOut(faulty, views), "healthy agents that are out too");
    }

    private async Task TryAsync(
        string name, IReadOnlyList<string> faulty, IReadOnlyList<string> rules, CancellationToken ct)
    {
        await WhenOutAsync(name, faulty, () => lab.SetLossRules(rules), ct);
        await HealAsync(faulty, ct);
    }

    // Twice blocks the agent's outgoing messages for a while, with an equal pause between.
    private async Task FlipAsync(string one, CancellationToken ct)
    {
        int before = Views().Length;
        await WhenOutAsync("flip", [one], () => lab.SetLossRules($"{one} * 100"), ct);
        await Task.Delay(s_flip, ct);
        lab.SetLossRules();
        await Task.Delay(s_flip, ct);
        lab.SetLossRules($"{one} * 100");
        await Task.Delay(s_flip, ct);
        await HealAsync([one], ct);
        figures.Add("lab.flip.healthy", HealthyOut([one], Views()[before..]), "healthy agents that were out meanwhile");
    }

    private async Task HealAsync(IReadOnlyList<string> faulty, CancellationToken ct)
    {
        lab.SetLossRules();
        await WhenAsync(
            $"{string.Join(", ", faulty)} back",
            () => faulty.All(agent => Views()[^1].Text.Contains($"{agent}@")),
            ct);
    }

    private int HealthyOut(IReadOnlyList<string> faulty, IReadOnlyList<(DateTime At, string Text)> views) =>
        lab.Agents.Except(faulty).Count(agent => views.Any(view => !view.Text.Contains($"{agent}@")));

    private static bool AreOut(IReadOnlyList<string> faulty, string view) =>
        faulty.All(agent => !view.Contains($"{agent}@"));

    private (DateTime At, string Text)[] Views() => [.. lab.LogOf(_witness, View)];

    private static async Task WhenAsync(string what, Func<bool> condition, CancellationToken ct)
    {
        long began = Stopwatch.GetTimestamp();
        while (!condition())
        {
            if (Stopwatch.GetElapsedTime(began) > s_timeout)
            {
                throw new TimeoutException($"not within {s_timeout.TotalMinutes} minutes: {what}");
            }

            await Task.Delay(s_pollInterval, ct);
        }
    }
}
