using System.Buffers.Binary;
using System.Reflection;
using System.Reflection.Emit;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using Swarm.Sdk.Functions.Code;

namespace Swarm.Sdk.Steering;

/// <summary>What one statement of a compiled program does.</summary>
/// <param name="place">Its file and line.</param>
/// <param name="start">Its offset in the method's code.</param>
internal sealed class ProgramStatement(string place, int start)
{
    internal string Place => place;

    internal int Start => start;

    /// <summary>The methods that it calls, in that order.</summary>
    internal List<MethodBase> Calls { get; } = [];

    /// <summary>The fields and locals that it reads, apart from those of the compiler.</summary>
    internal HashSet<object> Reads { get; } = [];

    /// <summary>Those that it assigns.</summary>
    internal HashSet<object> Writes { get; } = [];

    /// <summary>The offsets to which its conditions lead.</summary>
    internal List<int> Branches { get; } = [];

    /// <summary>Whether it has a jump without a condition, or throws.</summary>
    internal bool Leaves { get; private set; }

    /// <summary>The statements of a method, in the order of its code; none without symbols.</summary>
    internal static List<ProgramStatement> AllOf(MethodBase method)
    {
        List<ProgramStatement> all = [];
        if (SourceLines.ReaderOf(method.Module.Assembly) is not { } symbols)
        {
            return all;
        }

        MethodDefinitionHandle handle = MetadataTokens.MethodDefinitionHandle(method.MetadataToken);
        Dictionary<int, string?> places = symbols.GetMethodDebugInformation(handle).GetSequencePoints()
            .ToDictionary(point => point.Offset, point => point.IsHidden ? null : symbols.PlaceOf(point));
        HashSet<int> named =
        [
            .. symbols.GetLocalScopes(handle).SelectMany(scope => symbols.GetLocalScope(scope).GetLocalVariables())
                .Select(symbols.GetLocalVariable)
                .Where(local => !symbols.GetString(local.Name).Contains('<')).Select(local => local.Index),
        ];
        (int offset, bool isHidden) = (0, false);
        (OpCode Code, object Operand)[] body = [.. MethodCode.InstructionsOf(method)];
        foreach ((int i, (OpCode code, object operand)) in body.Index())
        {
            if (places.TryGetValue(offset, out string? place))
            {
                isHidden = place is null;
                all.AddRange(place is null ? [] : [new(place, offset)]);
            }

            // At the end of a scope, an async method clears its variables.
            bool isClearing = isHidden && (body.ElementAtOrDefault(i - 1).Code == OpCodes.Ldnull
                || body.ElementAtOrDefault(i + 1).Code == OpCodes.Initobj);
            offset += code.Size + (operand is byte[] bytes && code != OpCodes.Calli ? bytes.Length : sizeof(int));
            object? variable = operand switch
            {
                FieldInfo field when !field.Name.StartsWith("<>", StringComparison.Ordinal) => field.MetadataToken,
                byte[] index when LocalOf(code, index) is { } local && named.Contains(local) => (method, local),
                _ => null,
            };
            all.LastOrDefault()?.Add(code, operand, isClearing ? null : variable, offset);
        }

        return all;
    }

    private static int? LocalOf(OpCode code, byte[] index) => code.Name switch
    {
        [_, _, 'l', 'o', 'c', '.', >= '0' and <= '3' and var digit] => digit - '0',
        [_, _, 'l', 'o', 'c', ..] when code != OpCodes.Localloc => index[0] + (index.ElementAtOrDefault(1) << 8),
        _ => null,
    };

    private void Add(OpCode code, object operand, object? variable, int next)
    {
        if (variable is not null)
        {
            (code.Name![0] == 's' ? Writes : Reads).Add(variable);
        }

        if (operand is MethodBase called && code.FlowControl == FlowControl.Call)
        {
            Calls.Add(called);
        }

        if (code.FlowControl == FlowControl.Cond_Branch && code != OpCodes.Switch && operand is byte[] distance)
        {
            Branches.Add(
                next + (distance is [var near] ? (sbyte)near : BinaryPrimitives.ReadInt32LittleEndian(distance)));
        }

        Leaves |= code.FlowControl is FlowControl.Branch or FlowControl.Return or FlowControl.Throw;
    }
}
