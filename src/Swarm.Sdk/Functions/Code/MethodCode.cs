using System.Buffers.Binary;
using System.Reflection;
using System.Reflection.Emit;

namespace Swarm.Sdk.Functions.Code;

/// <summary>Reads the IL of a method.</summary>
internal static class MethodCode
{
    private const byte TwoBytes = 0xFE;

    private static readonly Dictionary<short, OpCode> s_codes = typeof(OpCodes).GetFields()
        .Select(field => (OpCode)field.GetValue(null)!).ToDictionary(code => code.Value);

    /// <summary>The fields, methods and types that it refers to, and whether it assigns an instance field.</summary>
    internal static IEnumerable<(MemberInfo Member, bool IsAssignment)> MembersOf(MethodBase method) =>
        from one in InstructionsOf(method)
        where one.Operand is MemberInfo
        select ((MemberInfo)one.Operand, one.Code == OpCodes.Stfld);

    /// <summary>Its instructions. An operand is a <see cref="MemberInfo"/>, a string literal, or else bytes.</summary>
    internal static IEnumerable<(OpCode Code, object Operand)> InstructionsOf(MethodBase method)
    {
        byte[] body = method.GetMethodBody()?.GetILAsByteArray() ?? [];
        for (int at = 0; at < body.Length;)
        {
            OpCode code = s_codes[body[at] == TwoBytes ? (short)((body[at++] << 8) | body[at++]) : body[at++]];
            int size = SizeOf(code.OperandType, body.AsSpan(at));
            yield return (code, Resolve(method, code.OperandType, body[at..(at + size)]));
            at += size;
        }
    }

    private static object Resolve(MethodBase method, OperandType type, byte[] operand)
    {
        int token = operand.Length == sizeof(int) ? BinaryPrimitives.ReadInt32LittleEndian(operand) : 0;
        return type switch
        {
            OperandType.InlineString => method.Module.ResolveString(token),
            OperandType.InlineSig => method.Module.ResolveSignature(token),
            OperandType.InlineField or OperandType.InlineMethod or OperandType.InlineTok or OperandType.InlineType =>
                method.Module.ResolveMember(
                    token,
                    method.DeclaringType?.GetGenericArguments(),
                    method.IsGenericMethod ? method.GetGenericArguments() : null)!,
            _ => operand,
        };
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
