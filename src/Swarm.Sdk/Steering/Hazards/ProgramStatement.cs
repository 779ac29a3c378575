using System.Reflection;
using System.Reflection.Emit;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using Swarm.Sdk.Functions.Code;

namespace Swarm.Sdk.Steering.Hazards;

/// <summary>What one statement of a compiled program does.</summary>
/// <param name="place">Its file and line.</param>
/// <param name="start">Its offset in the method's code.</param>
internal sealed class ProgramStatement(string place, int start)
{
    internal string Place => place;

    internal int Start => start;

    /// <summary>The methods that it calls, in that order.</summary>
    internal List<MethodBase> Calls { get; } = [];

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
        foreach (ControlFlow.Instruction one in new ControlFlow(method).Instructions)
        {
            all.AddRange(places.GetValueOrDefault(one.Offset) is { } place ? [new(place, one.Offset)] : []);
            all.LastOrDefault()?.Add(one);
        }

        return all;
    }

    private void Add(ControlFlow.Instruction one)
    {
        if (one.Operand is MethodBase called && one.Code.FlowControl == FlowControl.Call)
        {
            Calls.Add(called);
        }

        Branches.AddRange(one.GoesOn && one.Code != OpCodes.Switch ? one.Jumps : []);
        Leaves |= !one.GoesOn;
    }
}
