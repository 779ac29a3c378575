using System.Reflection;
using System.Runtime.CompilerServices;
using Swarm.Sdk.Functions.Code;
using Swarm.Sdk.Functions.Values;
using Swarm.Sdk.Steering.Hazards;

namespace Swarm.Sdk.Steering;

/// <summary>
/// Tells whether the program has code that may add steps after a stop, which the swarm then waits for.
/// </summary>
internal static class CleanUpScan
{
    private static readonly Lazy<bool> s_hasAny = new(() => Methods.Any(CleansUp));

    internal static bool HasAny => s_hasAny.Value;

    /// <summary>Whether the program declares a set-up.</summary>
    internal static bool HasSetUp => Methods.SelectMany(MethodCode.MembersOf)
        .Any(one => one.Member is { Name: nameof(Campaign.SetUpAsync) } call && call.DeclaringType == typeof(Campaign));

    private static IEnumerable<MethodInfo> Methods =>
        (Assembly.GetEntryAssembly() is { } program ? BuildFolder.OwnAssembliesOf(program) : [])
            .SelectMany(TypeNames.TypesIn).SelectMany(type => type.GetMethods(Closures.OwnMembers));

    // The compiler turns a 'finally' that awaits into a clause that catches everything, and puts another such clause
    // around the whole of an async method.
    private static bool CleansUp(MethodInfo method)
    {
        ExceptionHandlingClause[] clauses = [.. method.GetMethodBody()?.ExceptionHandlingClauses ?? []];
        return clauses.Count(CatchesStop) > (method.DeclaringType!.IsAssignableTo(typeof(IAsyncStateMachine)) ? 1 : 0)
            || clauses.Any(one => one.Flags == ExceptionHandlingClauseOptions.Finally && HasOwnCall(method, one));
    }

    private static bool CatchesStop(ExceptionHandlingClause clause) =>
        clause.Flags == ExceptionHandlingClauseOptions.Filter || (clause.Flags == ExceptionHandlingClauseOptions.Clause
            && clause.CatchType!.IsAssignableFrom(typeof(CampaignStoppedException)));

    // The clauses of 'foreach', 'lock' and 'using' call only .NET.
    private static bool HasOwnCall(MethodInfo method, ExceptionHandlingClause clause) => ProgramStatement.AllOf(method)
        .Where(one => clause.HandlerOffset <= one.Start && one.Start < clause.HandlerOffset + clause.HandlerLength)
        .SelectMany(one => one.Calls).Any(call => !call.Module.Name.StartsWith("System.", StringComparison.Ordinal));
}
