using Swarm.Agent.Configuration;
using Swarm.Core.Messages;

namespace Swarm.Agent.Execution.Context;

/// <summary>
/// Lets a call on the agent's own host get and give <see cref="LoggedValues"/> without files. A batch job or a worker
/// may have another runtime, and gets files.
/// </summary>
internal static class FilelessCalls
{
    // A warm host takes requests of up to 64 KiB.
    private const int MaxValuesLength = 32 << 10;

    /// <summary>Whether the host of an attempt's call may send its value with the answer.</summary>
    internal static bool MayAnswer(ActivitySpec spec) => spec.Environment.ContainsKey(FunctionCalls.AnswerVariable);

    /// <summary>An order whose call has a variable in place of its logged inputs.</summary>
    internal static RunOrder Adjust(RunOrder order, ExecutionOptions options)
    {
        // A checkpoint is for the same input files, and a workspace that is kept should be complete.
        ActivitySpec spec = order.Spec;
        if (order is not { Worker: null, Reuse: null }
            || spec is not { Plugin: FunctionCalls.Plugin or "python", Checkpoint: null, Service: not { IsHost: true } }
            || !LoggedValues.Suit(spec) || options.KeepWorkspaces == KeepWorkspaces.Always)
        {
            return order;
        }

        Dictionary<string, string> variables = new(spec.Environment, StringComparer.Ordinal);
        ILookup<bool, ActivityInput> isLogged = spec.Inputs.ToLookup(input => ValueOf(order, input) is not null);
        string values = string.Join('\n',
            from input in isLogged[true]
            where input.Ref is DataRef.Output { Path: LoggedValues.File }
            select $"{Convert.ToBase64String(ValueOf(order, input)!)} {input.Name}");
        if (values.Length is > 0 and <= MaxValuesLength)
        {
            variables[FunctionCalls.ValuesVariable] = values;
            spec = spec with { Inputs = [.. isLogged[false]] };
        }

        if (order.MayLogValue)
        {
            variables[FunctionCalls.AnswerVariable] = "1";
        }

        return order with { Adjusted = spec with { Environment = variables } };
    }

    // A value that is in the log has no attachments, so the input for those goes too.
    private static byte[]? ValueOf(RunOrder order, ActivityInput input) =>
        input.Ref is DataRef.Output { Path: LoggedValues.File or FunctionCalls.Attachments } output
        && RefPath.IsWithin(input.Name, FunctionCalls.Results) && order.Graph.TryFind(output.Activity, out int producer)
            ? order.Inputs.GetValueOrDefault(producer)?.Manifest.Content : null;
}
