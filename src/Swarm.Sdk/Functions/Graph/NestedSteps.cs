using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using Swarm.Sdk.Functions.Code;
using Swarm.Sdk.Functions.Values;

namespace Swarm.Sdk.Functions.Graph;

/// <summary>
/// Refuses a function that adds steps to its campaign, dispatches it, or makes calls of other functions. It may
/// build a campaign of scripts, as for <see cref="Campaign.ToSubCampaign"/>.
/// </summary>
internal static class NestedSteps
{
    private const string Reason = "a function cannot add steps or dispatch a campaign, but this one does";
    private const string Remedy = "call the other function directly, or return a list and Map over its future; or "
        + "await the result in your program, and add the next steps there";

    private static readonly ConcurrentDictionary<MethodInfo, bool> s_known = [];

    /// <summary>Whether this process runs functions. A variable would also reach their child processes.</summary>
    internal static bool IsFunctionHost { get; set; }

    /// <exception cref="SwarmException">A function is running, so it is the one that adds a call.</exception>
    internal static void RefuseInFunctionHost()
    {
        if (IsFunctionHost)
        {
            throw new SwarmException(ErrorCode.CampaignInvalid, $"{Reason}; {Remedy}");
        }
    }

    /// <exception cref="UnsendableException">The function's code shows such a use.</exception>
    internal static void Refuse(MethodInfo function)
    {
        if (s_known.GetOrAdd(function, AddsSteps))
        {
            throw new UnsendableException(Reason, Remedy);
        }
    }

    private static bool AddsSteps(MethodInfo function)
    {
        MethodBase[] used = [.. CalledBy(function).Where(one => one.Module == typeof(Campaign).Module)];
        return used.Any(AddsCall) || (used.Any(ChangesCampaign)
            && !used.Any(one => one is ConstructorInfo && one.DeclaringType == typeof(Campaign)));
    }

    private static bool AddsCall(MethodBase method) => method.DeclaringType == typeof(StepBuilder)
        && method.Name is nameof(StepBuilder.Call) or nameof(StepBuilder.Map) or nameof(StepBuilder.Reduce);

    private static bool ChangesCampaign(MethodBase method) => method.DeclaringType == typeof(Campaign)
        && (method.Name == nameof(Campaign.DispatchAsync) || (method as MethodInfo)?.ReturnType is { } added
            && (added == typeof(Activity) || added == typeof(StepBuilder)));

    // Only the function's own body, with its lambdas and local functions: a shared method may add steps only for
    // other callers. What this misses fails when it runs.
    private static HashSet<MethodBase> CalledBy(MethodInfo function)
    {
        HashSet<MethodBase> called = [];
        HashSet<int> read = [];
        Stack<MethodBase> open = new(CodeBundle.IsOwn(function.Module.Assembly) ? [function] : []);
        while (open.TryPop(out MethodBase? method))
        {
            if (read.Add(method.MetadataToken))
            {
                MethodBase[] next = [.. MethodCode.MembersOf(method).Select(one => one.Member).OfType<MethodBase>()];
                called.UnionWith(next);
                Array.ForEach(Array.FindAll(next, one => one.Module == method.Module && one.Name[0] == '<'), open.Push);
                Array.ForEach(
                    method.GetCustomAttribute<StateMachineAttribute>()?.StateMachineType
                        .GetMethods(Closures.OwnMembers) ?? [],
                    open.Push);
            }
        }

        return called;
    }
}
