using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Cli.Output;

/// <summary>The JSON fields of <see cref="StatusFacts"/>. Tables show the message instead.</summary>
internal static class FactColumns
{
    private static readonly Cell s_none = new(null, "");

    internal static Column<T>[] Of<T>(Func<T, StatusFacts> factsOf) =>
    [
        new("cause", "", row => factsOf(row).Cause is var cause && cause != default ? Cell.Of($"{cause}") : s_none),
        new("exitCode", "", row => factsOf(row).ExitCode is { } code ? Cell.Of(code) : s_none),
        new("signal", "", row => factsOf(row).Signal is { } signal ? Cell.Of(signal) : s_none),
        new("worker", "", row => factsOf(row).Worker is { } worker ? Cell.Of(worker) : s_none),
        new("node", "", row => factsOf(row).Node is { } node ? Cell.Of(node) : s_none),
        .. OfWait<T>(row => factsOf(row).Wait),
    ];

    internal static Column<T>[] OfWait<T>(Func<T, Wait?> waitOf) =>
    [
        new("waitKind", "", row => waitOf(row) is { } wait ? Cell.Of($"{wait.Kind}") : s_none),
        new("waitSubject", "", row => waitOf(row) is { } wait ? Cell.Of(wait.Subject) : s_none),
        new("waitUntilMicros", "", row => waitOf(row)?.Until is { } until ? Cell.Of((DateTimeOffset?)until) : s_none),
    ];

    /// <summary>The facts of an event, with the worker that its figures name.</summary>
    internal static StatusFacts FactsOf(CampaignEvent change) =>
        change.Facts with { Worker = change.Facts.Worker ?? change.Cost.Worker };
}
