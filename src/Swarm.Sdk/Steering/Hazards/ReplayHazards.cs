using System.Reflection;
using System.Runtime.CompilerServices;
using Swarm.Sdk.Functions.Code;
using static Swarm.Sdk.Steering.Hazards.ProgramCalls;

namespace Swarm.Sdk.Steering.Hazards;

/// <summary>Refuses a program that could not continue after a crash, before its first step runs.</summary>
internal static class ReplayHazards
{
    /// <exception cref="CampaignInvalidException">The program has a hazard; each names its line.</exception>
    internal static void RequireNone(Assembly program)
    {
        ILookup<MethodBase, MethodBase> calls = (
            from type in program.GetTypes()
            from method in type.GetMembers(Closures.OwnMembers).OfType<MethodBase>()
            from call in MethodCode.MembersOf(method).Select(one => one.Member).OfType<MethodBase>()
            select (method, call)).ToLookup(one => one.method, one => one.call);
        HashSet<MethodBase> steering = [.. from method in calls where method.Any(Steers) select method.Key];
        HashSet<Assembly> own = BuildFolder.OwnAssembliesOf(program);
        HashSet<Hazard> found = [];
        if (own.Count > 1 || calls.SelectMany(method => method).Any(call => Hazard.In(call) is not null))
        {
            ValueFlow flow = new(own);
            found.UnionWith(flow.FindHazards(
                from method in calls.Select(one => one.Key)
                where method == program.EntryPoint || method is ConstructorInfo { IsStatic: true }
                    || (!IsMoveNext(method) && ValueFlow.BodiesOf(method).Any(steering.Contains))
                select method));

            // A library's other methods may be meant for other programs.
            steering.UnionWith(flow.Methods.SelectMany(ValueFlow.BodiesOf).Where(body =>
                MethodCode.MembersOf(body).Select(one => one.Member).OfType<MethodBase>().Any(Steers)));
        }

        List<ProgramStatement>[] methods = [.. steering.Select(ProgramStatement.AllOf)];
        found.UnionWith([.. methods.SelectMany(FindBusyWaits), .. methods.SelectMany(FindLateSettings)]);
        if (found.Count > 0)
        {
            throw new CampaignInvalidException(
                [.. found.Select(one => new CampaignProblem(null, $"{one.Place}: {one.What}", one.Remedy))]);
        }

        static bool IsMoveNext(MethodBase method) =>
            method.Name == nameof(IAsyncStateMachine.MoveNext) && method.DeclaringType!.Name.StartsWith('<');
    }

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
}
