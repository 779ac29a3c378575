using System.Reflection;
using System.Reflection.Emit;

namespace Swarm.Sdk.Functions.Code;

/// <summary>Finds where a program reads the clock itself, and not in the functions that it sends to agents.</summary>
internal static class ClockUse
{
    /// <summary>The first such member, such as <c>DateTime.Now</c>; null for none.</summary>
    /// <param name="main">The program's entry point.</param>
    /// <param name="functions">Its functions.</param>
    internal static string? Find(MethodInfo main, IReadOnlyList<MethodInfo> functions)
    {
        CodeGraph graph = new([.. functions.Prepend(main).Select(one => one.Module.Assembly).Distinct()
            .Where(CodeBundle.IsOwn)]);
        HashSet<CodeNode> sent = [.. new CodeReach(graph, functions, []).Reached.Select(one => one.Node)];
        HashSet<CodeNode> seen = [graph.NodeOf(main)];
        Queue<CodeNode> open = new(seen);
        while (open.TryDequeue(out CodeNode? node))
        {
            if (node.Instructions.Select(one => one.Operand).OfType<MethodInfo>().FirstOrDefault(IsClock) is { } clock)
            {
                return $"{clock.DeclaringType!.Name}.{clock.Name.Replace("get_", "", StringComparison.Ordinal)}";
            }

            // Code of the functions counts only where the program calls it too.
            foreach (MemberInfo member in node.Next.Where(one => !sent.Contains(graph.NodeOf(one)) || Runs(node, one)))
            {
                if (seen.Add(graph.NodeOf(member)))
                {
                    open.Enqueue(graph.NodeOf(member));
                }
            }
        }

        return null;
    }

    private static bool IsClock(MethodInfo method) =>
        (method.DeclaringType == typeof(DateTime) || method.DeclaringType == typeof(DateTimeOffset)
            || method.DeclaringType == typeof(TimeProvider))
        && method.Name is "get_Now" or "get_UtcNow" or "get_Today" or "GetUtcNow" or "GetLocalNow";

    // The statements of an async method are in a generated type.
    private static bool Runs(CodeNode caller, MemberInfo member) =>
        (member as Type ?? caller.Member as Type) is { } type ? !GeneratedNames.IsWritten(type)
        : caller.Instructions.Any(one => one.Code != OpCodes.Ldftn && one.Code != OpCodes.Ldvirtftn
            && one.Operand is MemberInfo used && used.HasSameMetadataDefinitionAs(member));
}
