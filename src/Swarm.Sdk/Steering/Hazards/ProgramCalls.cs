using System.Reflection;

namespace Swarm.Sdk.Steering.Hazards;

/// <summary>What a call in a program means for its campaign.</summary>
internal static class ProgramCalls
{
    /// <summary>Whether it adds or awaits a step, which no function does.</summary>
    internal static bool Steers(MethodBase call) => call.DeclaringType == typeof(StepBuilder) || IsWait(call);

    /// <summary>Whether its arguments shape the campaign's steps.</summary>
    internal static bool IsDecision(MethodBase call) => Steers(call) || IsStep(call.DeclaringType)
        || call.DeclaringType == typeof(StepScript)
        || (call.DeclaringType == typeof(Campaign) && !call.IsSpecialName && call is MethodInfo { ReturnType: var made }
            && (made == typeof(StepBuilder) || IsStep(made)));

    /// <summary>Whether it lets the first of some tasks win.</summary>
    internal static bool IsRace(MethodBase call) =>
        (call.DeclaringType == typeof(Task) && call.Name == nameof(Task.WhenAny)) || IsTimedWait(call);

    internal static bool IsTimedWait(MethodBase call) =>
        IsTask(call.DeclaringType) && call.Name is "WaitAsync" or "Wait"
        && call.GetParameters() is [var limit, ..] && limit.ParameterType != typeof(CancellationToken);

    /// <summary>Whether it waits for a step, which sends all steps.</summary>
    internal static bool IsWait(MethodBase call) => call.Module == typeof(Campaign).Module
        && (call.Name is "GetAwaiter" or nameof(Campaign.HoldAsync)
            || (call.Name.EndsWith("Async", StringComparison.Ordinal)
                && (IsStep(call.DeclaringType) || call.DeclaringType == typeof(Output))));

    /// <summary>Whether it takes the result of any task.</summary>
    internal static bool IsAwait(MethodBase call) =>
        call.Name is "GetResult" or "get_Result" or "Wait" or "WaitAny" or "WaitAll";

    internal static bool IsStep(Type? type) => type == typeof(Activity) || type?.IsAssignableTo(typeof(Future)) == true;

    internal static bool IsTask(Type? type) => type?.IsAssignableTo(typeof(Task)) == true;
}
