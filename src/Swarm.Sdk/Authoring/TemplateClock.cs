using System.Reflection;
using Swarm.Sdk.Functions.Code;

namespace Swarm.Sdk.Authoring;

/// <summary>Keeps the time of <c>trigger add</c> out of a template, where every firing would get it.</summary>
internal static class TemplateClock
{
    private const string Remedy = "read Trigger.Time in a function, or $SWARM_TRIGGER_TIME in a script";

    private static bool s_hasStoodIn;

    /// <summary>
    /// The present, for a program that is only planned. If it goes on to await a step, it runs again at each firing.
    /// </summary>
    /// <exception cref="SwarmException">It is not being planned.</exception>
    internal static DateTimeOffset StandIn()
    {
        UnhandledExceptionReporter.Install();
        s_hasStoodIn = Environment.GetEnvironmentVariable(CampaignNotice.ModeVariable) == CampaignNotice.PlanMode;
        return s_hasStoodIn ? TimeProvider.System.GetUtcNow() : throw new SwarmException(
            ErrorCode.CampaignInvalid,
            "Trigger.Time is known only in a campaign that 'swarm trigger add --cron' starts, and not in a repeatable "
            + $"step. To try it by hand, set {TriggerInputs.TimeVariable}=2030-01-31T02:30:00Z for the program, or "
            + "with .Env(…) for a step.");
    }

    /// <summary>The warning for the template of a trigger whose program reads the clock; none for any other.</summary>
    /// <exception cref="CampaignInvalidException">The program has read <see cref="Trigger.Time"/>.</exception>
    internal static IEnumerable<string> Check(Campaign dispatched)
    {
        if (s_hasStoodIn)
        {
            throw new CampaignInvalidException(
            [
                new(null, "the program reads Trigger.Time, but runs only once, before any firing",
                    $"{Remedy}; or await the steps without DispatchAsync(), so that the program runs at each firing"),
            ]);
        }

        return dispatched.Launch.IsForTrigger
            && Assembly.GetEntryAssembly()?.EntryPoint is { } main
            && ClockUse.Find(main, [.. FunctionsOf(dispatched).Distinct()]) is { } clock
            ? [$"the program reads {clock}, but runs only now, so every firing gets this moment; {Remedy}"] : [];
    }

    private static IEnumerable<MethodInfo> FunctionsOf(Campaign scope) => scope.Activities.SelectMany(step =>
        (step.Draft.Call?.Arguments.Append(step.Draft.Call.Function).SelectMany(one => one.Functions) ?? [])
            .Concat(new[] { step.Draft.Block?.Body, step.Draft.Block?.Otherwise }.OfType<BodyDraft>()
                .SelectMany(body => FunctionsOf(body.Scope))));
}
