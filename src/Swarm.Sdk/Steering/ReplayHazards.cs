using System.Reflection;
using Swarm.Sdk.Functions.Code;
using Stopwatch = System.Diagnostics.Stopwatch;

namespace Swarm.Sdk.Steering;

/// <summary>
/// Refuses a program that could not continue after a crash, before its first step runs. It reads the methods that add
/// or await steps, which no function does, and follows values through their variables and conditions.
/// </summary>
internal static class ReplayHazards
{
    private static readonly Hazard s_clock = new(
        "its steps depend on the clock",
        "get the time from a step, as in await c.Step(\"now\", round).Call(() => DateTime.UtcNow)");

    private static readonly Hazard s_chance = new(
        "its steps depend on a random value",
        "use new Random(SEED), or get the value from a step, as in await c.Step(\"id\").Call(() => Guid.NewGuid())");

    private static readonly Hazard s_timer = new(
        "a timer races with its steps",
        "limit a step with .Within(…), or race it with c.Step(\"timeout\").Delay(…).WaitAsync()");

    /// <exception cref="CampaignInvalidException">The program has a hazard; each names its line.</exception>
    internal static void RequireNone(Assembly program)
    {
        List<ProgramStatement>[] methods =
        [
            .. from type in program.GetTypes()
               from method in type.GetMethods(Closures.OwnMembers)
               where MethodCode.MembersOf(method).Any(one => one.Member is MethodBase called && Steers(called))
               select ProgramStatement.AllOf(method),
        ];
        Dictionary<object, Hazard> variables = [];
        HashSet<Hazard> found = [.. methods.SelectMany(FindBusyWaits), .. methods.SelectMany(FindLateSettings)];
        for (int known = -1; known != variables.Count;)
        {
            known = variables.Count;
            found.UnionWith(methods.SelectMany(method => Follow(method, variables)));
        }

        if (found.Count > 0)
        {
            throw new CampaignInvalidException(
                [.. found.Select(one => new CampaignProblem(null, $"{one.Place}: {one.What}", one.Remedy))]);
        }
    }

    // Marks the variables that get a value of a hazard, or are assigned under such a condition.
    private static IEnumerable<Hazard> Follow(List<ProgramStatement> method, Dictionary<object, Hazard> variables)
    {
        foreach (ProgramStatement statement in method.Where(one => !one.Calls.Exists(IsNewCampaign)))
        {
            if ((SourceIn(statement) ?? statement.Reads.Select(variables.GetValueOrDefault).OfType<Hazard>()
                .FirstOrDefault()) is not { } hazard)
            {
                continue;
            }

            ProgramStatement[] controlled = [.. statement.Branches.SelectMany(to => Between(method, statement, to))];
            bool changesItsTarget = statement.Calls.Exists(call => call.Name == "CancelAfter");
            foreach (object variable in controlled.Append(statement).SelectMany(one => one.Writes)
                .Concat(changesItsTarget ? statement.Reads : []))
            {
                variables.TryAdd(variable, hazard);
            }

            // A statement may print the time beside an awaited value.
            if (statement.Calls.Exists(call => IsDecision(call) && call.Name != "GetAwaiter")
                || controlled.Any(one => one.Calls.Exists(IsDecision))
                || controlled.Any(one => one.Leaves && !one.Calls.Exists(IsAwait)))
            {
                yield return hazard;
            }
        }
    }

    private static Hazard? SourceIn(ProgramStatement statement) =>
        statement.Calls.Select((call, i) => SourceOf(call, statement.Calls.ElementAtOrDefault(i + 1)))
            .OfType<Hazard>().FirstOrDefault() is { } source
            ? source with { Place = statement.Place, What = $"{source.What}, so it could not continue after a crash" }
            : null;

    private static Hazard? SourceOf(MethodBase call, MethodBase? next) => (call.DeclaringType, call.Name) switch
    {
        (_, "get_Now" or "get_UtcNow" or "get_Today" or "GetUtcNow" or "GetLocalNow" or "get_TickCount"
            or "get_TickCount64") when call.Module == typeof(DateTime).Module => s_clock,
        var (type, name) when type == typeof(Stopwatch) && (name.Contains("Elapsed") || name == "GetTimestamp") =>
            s_clock,
        var (type, name) when type == typeof(Random) && name is "get_Shared" or ".ctor"
            && call.GetParameters() is [] => s_chance,
        var (type, name) when type?.Name == "RandomNumberGenerator" || (type == typeof(Guid) && name == "NewGuid") =>
            s_chance,
        (var type, "Delay") when type == typeof(Task)
            && next?.Name is not ("GetAwaiter" or "ConfigureAwait" or "Wait") => s_timer,
        (var type, ".ctor" or "CancelAfter") when type == typeof(CancellationTokenSource)
            && call.GetParameters() is [_, ..] => s_timer,
        (var type, "WaitAsync" or "Wait") when IsTask(type) && call.GetParameters() is [var limit, ..]
            && limit.ParameterType != typeof(CancellationToken) => s_timer,
        _ => null,
    };

    // The program gets a result only while it waits.
    private static IEnumerable<Hazard> FindBusyWaits(List<ProgramStatement> method) =>
        from statement in method
        from to in statement.Branches
        where to < statement.Start
        let calls = Between(method, statement, to).Append(statement).SelectMany(one => one.Calls).ToList()
        where calls.Exists(call => IsTask(call.DeclaringType) && call.Name is "get_IsCompleted" or "get_Status")
            && calls.TrueForAll(call => call.Module.Name.StartsWith("System.", StringComparison.Ordinal)
                && !IsAwait(call))
        select new Hazard("a loop polls a task without waiting, so it would never end", "await the task, or Task.Delay")
        {
            Place = statement.Place,
        };

    private static IEnumerable<Hazard> FindLateSettings(List<ProgramStatement> method)
    {
        bool isSent = false;
        foreach (ProgramStatement statement in method)
        {
            foreach (MethodBase call in statement.Calls)
            {
                bool givesStep = call is MethodInfo { ReturnType: var result } && IsStep(result);
                if (!givesStep || !IsStep(call.DeclaringType))
                {
                    isSent = !givesStep && (isSent || IsWait(call));
                }
                else if (isSent && !call.IsSpecialName)
                {
                    yield return new(
                        $"{call.Name} changes a step that the await before it has sent",
                        "await first, and then add the step with all of its settings")
                    {
                        Place = statement.Place,
                    };
                }
            }

            // The next statement may be reached by another way.
            isSent &= !statement.Leaves || statement.Calls.Exists(IsAwait);
        }
    }

    // The other statements that a branch skips or repeats.
    private static IEnumerable<ProgramStatement> Between(List<ProgramStatement> all, ProgramStatement from, int to) =>
        all.Where(one => one != from && Math.Min(from.Start, to) <= one.Start && one.Start < Math.Max(from.Start, to));

    private static bool Steers(MethodBase call) => call.DeclaringType == typeof(StepBuilder) || IsWait(call);

    private static bool IsDecision(MethodBase call) => Steers(call) || IsStep(call.DeclaringType)
        || (call.DeclaringType == typeof(Task) && call.Name == nameof(Task.WhenAny))
        || (IsTask(call.DeclaringType) && call.Name is "WaitAsync" or "Wait" && SourceOf(call, null) is not null);

    private static bool IsWait(MethodBase call) => call.Module == typeof(Campaign).Module
        && (call.Name == "GetAwaiter" || (call.Name.EndsWith("Async", StringComparison.Ordinal)
            && (IsStep(call.DeclaringType) || call.DeclaringType == typeof(Output))));

    private static bool IsAwait(MethodBase call) =>
        call.Name is "GetResult" or "get_Result" or "Wait" or "WaitAny" or "WaitAll";

    private static bool IsNewCampaign(MethodBase call) => call.IsConstructor && call.DeclaringType == typeof(Campaign);

    private static bool IsStep(Type? type) => type == typeof(Activity) || type?.IsAssignableTo(typeof(Future)) == true;

    private static bool IsTask(Type? type) => type?.IsAssignableTo(typeof(Task)) == true;

    private sealed record Hazard(string What, string Remedy)
    {
        internal string Place { get; init; } = "";
    }
}
