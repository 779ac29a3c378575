using System.Buffers.Binary;
using System.Reflection;
using System.Reflection.Emit;
using Swarm.Sdk.Functions.Code;

namespace Swarm.Sdk.Steering.Hazards;

/// <summary>The ways through a method. An await counts as a call that returns, and no exception is followed.</summary>
internal sealed class ControlFlow
{
    private readonly Dictionary<int, int[]> _next = [];
    private readonly HashSet<int> _exits = [];
    private readonly HashSet<int> _blockStarts = [];

    internal ControlFlow(MethodBase method)
    {
        int offset = 0;
        foreach ((OpCode code, object operand) in MethodCode.InstructionsOf(method))
        {
            int next = offset + code.Size + (operand is byte[] bytes && code != OpCodes.Calli ? bytes.Length : 4);
            int[] jumps = [.. DistancesOf(code, operand).Select(distance => next + distance)];
            bool suspends = Instructions is [.., { Operand: MethodBase last }]
                && last.Name is "AwaitUnsafeOnCompleted" or "AwaitOnCompleted";
            bool goesOn = code.FlowControl is not (FlowControl.Branch or FlowControl.Return or FlowControl.Throw);
            Instructions.Add(new(offset, code, operand, jumps, goesOn));
            _next[offset] = suspends ? [] : goesOn ? [next, .. jumps] : jumps;
            _blockStarts.UnionWith(jumps is [] ? [] : _next[offset]);
            _exits.UnionWith(code == OpCodes.Ret || code.FlowControl == FlowControl.Throw ? [offset] : []);
            offset = next;
        }
    }

    internal List<Instruction> Instructions { get; } = [];

    /// <summary>The offsets of what runs between a condition and the place where all of its ways meet again.</summary>
    internal List<int> ControlledBy(int condition)
    {
        List<int> all = Reach(condition, -1);

        // An endless loop ends each round at its start.
        HashSet<int> exits = all.Exists(_exits.Contains) ? _exits : [all.DefaultIfEmpty().Min()];
        return all.Where(_blockStarts.Contains).Select(join => Reach(condition, join))
            .FirstOrDefault(before => !before.Exists(exits.Contains), all);
    }

    private static IEnumerable<int> DistancesOf(OpCode code, object operand) => (code.OperandType, operand) switch
    {
        (OperandType.ShortInlineBrTarget, byte[] near) => [(sbyte)near[0]],
        (OperandType.InlineBrTarget, byte[] far) => [BinaryPrimitives.ReadInt32LittleEndian(far)],
        (OperandType.InlineSwitch, byte[] table) =>
            table.Chunk(sizeof(int)).Skip(1).Select(far => BinaryPrimitives.ReadInt32LittleEndian(far)),
        _ => [],
    };

    // The nearest come first.
    private List<int> Reach(int from, int without)
    {
        HashSet<int> seen = [without];
        List<int> reached = [.. _next[from].Where(seen.Add)];
        for (int i = 0; i < reached.Count; i++)
        {
            reached.AddRange(_next[reached[i]].Where(seen.Add));
        }

        return reached;
    }

    /// <param name="Offset">Its place in the method's code.</param>
    /// <param name="Code">Its operation.</param>
    /// <param name="Operand">See <see cref="MethodCode.InstructionsOf"/>.</param>
    /// <param name="Jumps">The offsets to which it may jump.</param>
    /// <param name="GoesOn">Whether the next instruction may follow it.</param>
    internal sealed record Instruction(int Offset, OpCode Code, object Operand, int[] Jumps, bool GoesOn);
}
