using System.Buffers.Binary;
using System.Reflection;
using System.Reflection.Emit;

namespace Swarm.Sdk.Functions.Code;

/// <summary>Reads the IL of a method.</summary>
internal static class MethodCode
{
    private const byte TwoBytes = 0xFE;

    private static readonly Dictionary<short, OperandType> s_operands = typeof(OpCodes).GetFields()
        .Select(field => (OpCode)field.GetValue(null)!).ToDictionary(code => code.Value, code => code.OperandType);

    /// <summary>The fields, methods and types that it refers to, and whether it assigns an instance field.</summary>
    internal static IEnumerable<(MemberInfo Member, bool IsAssignment)> MembersOf(MethodBase method)
    {
        byte[] code = method.GetMethodBody()?.GetILAsByteArray() ?? [];
        for (int at = 0; at < code.Length;)
        {
            short instruction = code[at] == TwoBytes ? (short)((code[at++] << 8) | code[at++]) : code[at++];
            OperandType operand = s_operands[instruction];
            if (operand is OperandType.InlineField or OperandType.InlineMethod or OperandType.InlineTok)
            {
                yield return (
                    method.Module.ResolveMember(
                        BinaryPrimitives.ReadInt32LittleEndian(code.AsSpan(at)),
                        method.DeclaringType?.GetGenericArguments(),
                        method.IsGenericMethod ? method.GetGenericArguments() : null)!,
                    instruction == OpCodes.Stfld.Value);
            }

            at += SizeOf(operand, code.AsSpan(at));
        }
    }

    private static int SizeOf(OperandType operand, ReadOnlySpan<byte> rest) => operand switch
    {
        OperandType.InlineNone => 0,
        OperandType.ShortInlineBrTarget or OperandType.ShortInlineI or OperandType.ShortInlineVar => 1,
        OperandType.InlineVar => 2,
        OperandType.InlineI8 or OperandType.InlineR => 8,
        OperandType.InlineSwitch => 4 + (4 * BinaryPrimitives.ReadInt32LittleEndian(rest)),
        _ => 4,
    };
}
