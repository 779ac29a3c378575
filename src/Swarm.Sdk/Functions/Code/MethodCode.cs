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
    internal static IEnumerable<(MemberInfo Member, bool IsAssignment)> MembersOf(MethodBase method) =>
        from one in OperandsOf(method)
        where one.Operand is MemberInfo
        select ((MemberInfo)one.Operand, one.Instruction == OpCodes.Stfld.Value);

    /// <summary>Its string literals, each with the member that the code names next, if it names one.</summary>
    internal static IEnumerable<(string Text, MemberInfo? Next)> LiteralsOf(MethodBase method)
    {
        object[] all = [.. OperandsOf(method).Select(one => one.Operand)];
        return from one in all.Index()
               where one.Item is string
               select ((string)one.Item, all.ElementAtOrDefault(one.Index + 1) as MemberInfo);
    }

    private static IEnumerable<(short Instruction, object Operand)> OperandsOf(MethodBase method)
    {
        byte[] code = method.GetMethodBody()?.GetILAsByteArray() ?? [];
        for (int at = 0; at < code.Length;)
        {
            short instruction = code[at] == TwoBytes ? (short)((code[at++] << 8) | code[at++]) : code[at++];
            OperandType operand = s_operands[instruction];
            if (operand is OperandType.InlineField or OperandType.InlineMethod or OperandType.InlineTok
                or OperandType.InlineString)
            {
                int token = BinaryPrimitives.ReadInt32LittleEndian(code.AsSpan(at));
                yield return (instruction, operand == OperandType.InlineString ? method.Module.ResolveString(token)
                    : method.Module.ResolveMember(
                        token,
                        method.DeclaringType?.GetGenericArguments(),
                        method.IsGenericMethod ? method.GetGenericArguments() : null)!);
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
