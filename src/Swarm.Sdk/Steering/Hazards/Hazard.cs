using System.Reflection;
using Stopwatch = System.Diagnostics.Stopwatch;

namespace Swarm.Sdk.Steering.Hazards;

/// <summary>Something in a program that a replay could not repeat.</summary>
internal sealed record Hazard(string What, string Remedy)
{
    private const string Effect = "so it could not continue after a crash";

    private static readonly Hazard s_clock = new(
        $"its steps depend on the clock, {Effect}",
        "get the time from a step, as in await c.Step(\"now\", round).Call(() => DateTime.UtcNow)");

    private static readonly Hazard s_chance = new(
        $"its steps depend on a random value, {Effect}",
        "use new Random(SEED), or get the value from a step, as in await c.Step(\"id\").Call(() => Guid.NewGuid())");

    private static readonly Hazard s_hash = new(
        $"its steps depend on a hash code, which differs in each process, {Effect}",
        "use a number, such as the position of the item in its list");

    private static readonly Hazard s_timer = new(
        $"a timer races with its steps, {Effect}",
        "limit a step with .Within(…), or race it with c.Step(\"timeout\").Delay(…).WaitAsync()");

    /// <summary>Its file and line.</summary>
    internal string Place { get; init; } = "";

    /// <summary>Whether a call puts random values into an argument, as Shuffle does.</summary>
    internal static bool Fills(MethodBase call, ParameterInfo parameter) =>
        call.DeclaringType?.Name is nameof(Random) or "RandomNumberGenerator"
        && parameter.ParameterType is { IsArray: true } or { Name: "Span`1" };

    /// <summary>The hazard in the result of a method of .NET; null if a replay gets the same result.</summary>
    internal static Hazard? In(MethodBase call) => (call.DeclaringType, call.Name) switch
    {
        (_, "get_Now" or "get_UtcNow" or "get_Today" or "GetUtcNow" or "GetLocalNow" or "get_TickCount"
            or "get_TickCount64") when call.Module == typeof(DateTime).Module => s_clock,
        var (type, name) when type == typeof(Stopwatch) && (name.Contains("Elapsed") || name == "GetTimestamp") =>
            s_clock,
        var (type, name) when type == typeof(Random) && name is "get_Shared" or ".ctor"
            && call.GetParameters() is [] => s_chance,
        ({ Name: "RandomNumberGenerator" }, _) => s_chance,
        (_, "NewGuid" or "CreateVersion7" or "GetRandomFileName" or "GetTempFileName" or "CreateTempSubdirectory")
            when call.Module == typeof(Guid).Module => s_chance,
        var (type, name) when (name is nameof(GetHashCode) && (type == typeof(object) || type == typeof(string)))
            || type == typeof(HashCode) => s_hash,
        var (type, name) when (type == typeof(Timer) && name is ".ctor") || name is "add_Elapsed" => s_timer,
        (var type, "Delay") when type == typeof(Task) => s_timer,
        (var type, ".ctor" or "CancelAfter") when type == typeof(CancellationTokenSource)
            && call.GetParameters() is [_, ..] => s_timer,
        _ => ProgramCalls.IsTimedWait(call) ? s_timer : null,
    };
}
