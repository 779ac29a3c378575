using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;

namespace Swarm.Sdk.Functions.Code;

/// <summary>
/// Finds the captured variables that a lambda or local function uses, by reading its IL. The compiler puts those of all
/// lambdas of a scope into one object, which may also hold the campaign.
/// </summary>
internal sealed class ClosureUse
{
    private const byte TwoBytes = 0xFE;

    private static readonly ConcurrentDictionary<MethodInfo, ClosureUse> s_known = [];
    private static readonly Dictionary<short, OperandType> s_operands = typeof(OpCodes).GetFields()
        .Select(field => (OpCode)field.GetValue(null)!).ToDictionary(code => code.Value, code => code.OperandType);

    private readonly HashSet<int> _methods = [];
    private readonly HashSet<int> _used = [];
    private readonly HashSet<int> _assigned = [];

    /// <summary>Whether it calls <see cref="StepFile.Out"/> or the like, which declare nothing there.</summary>
    internal bool CreatesStepFile { get; private set; }

    internal static ClosureUse Of(MethodInfo function) => s_known.GetOrAdd(function, static method =>
    {
        ClosureUse use = new();
        use.Visit(method);
        return use;
    });

    internal bool Uses(FieldInfo variable) => _used.Contains(variable.MetadataToken);

    internal bool Assigns(FieldInfo variable) => _assigned.Contains(variable.MetadataToken);

    private static int SizeOf(OperandType operand, ReadOnlySpan<byte> rest) => operand switch
    {
        OperandType.InlineNone => 0,
        OperandType.ShortInlineBrTarget or OperandType.ShortInlineI or OperandType.ShortInlineVar => 1,
        OperandType.InlineVar => 2,
        OperandType.InlineI8 or OperandType.InlineR => 8,
        OperandType.InlineSwitch => 4 + (4 * BinaryPrimitives.ReadInt32LittleEndian(rest)),
        _ => 4,
    };

    private void Visit(MethodBase method)
    {
        if (!_methods.Add(method.MetadataToken) || method.GetMethodBody()?.GetILAsByteArray() is not { } code)
        {
            return;
        }

        // The body of an asynchronous function or an iterator is in its state machine.
        if (method.GetCustomAttribute<StateMachineAttribute>()?.StateMachineType is { } machine)
        {
            Array.ForEach(machine.GetMethods(Closures.OwnMembers), Visit);
        }

        for (int at = 0; at < code.Length;)
        {
            short instruction = code[at] == TwoBytes ? (short)((code[at++] << 8) | code[at++]) : code[at++];
            OperandType operand = s_operands[instruction];
            if (operand is OperandType.InlineField or OperandType.InlineMethod or OperandType.InlineTok)
            {
                Note(
                    method.Module.ResolveMember(
                        BinaryPrimitives.ReadInt32LittleEndian(code.AsSpan(at)),
                        method.DeclaringType?.GetGenericArguments(),
                        method.IsGenericMethod ? method.GetGenericArguments() : null),
                    method.Module,
                    instruction == OpCodes.Stfld.Value);
            }

            at += SizeOf(operand, code.AsSpan(at));
        }
    }

    private void Note(MemberInfo? member, Module module, bool isAssignment)
    {
        CreatesStepFile |= member?.DeclaringType == typeof(StepFile)
            && member.Name is nameof(StepFile.Out) or nameof(StepFile.Result) or nameof(StepFile.Log);
        if (member is FieldInfo field && field.Module == module)
        {
            _used.Add(field.MetadataToken);
            _assigned.UnionWith(isAssignment ? [field.MetadataToken] : []);
        }
        else if (member is MethodInfo { Name: ['<', ..] } nested && nested.Module == module)
        {
            // Only lambdas and local functions have such names, and only they see captured variables.
            Visit(nested);
        }
    }
}
