using System.Reflection;

namespace Swarm.Sdk.Functions.Code;

/// <summary>Finds the variables that some code reads by name, and that are set here but not at an agent.</summary>
internal static class ShellVariables
{
    internal static IEnumerable<string> ReadBy(CodeReach reach) =>
        from reached in reach.Reached
        from pair in reached.Node.Instructions.Zip(reached.Node.Instructions.Skip(1))
        where pair.Second.Operand is MemberInfo { Name: nameof(Environment.GetEnvironmentVariable) }
        let name = pair.First.Operand as string
        where name is not (null or "PATH" or "HOME" or "USER" or "TZ" or "TMPDIR" or "LANG")
            && !name.StartsWith("SWARM_", StringComparison.Ordinal)
            && Environment.GetEnvironmentVariable(name) is not null
        select name;
}
