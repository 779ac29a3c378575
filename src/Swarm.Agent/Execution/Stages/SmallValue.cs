using Swarm.Agent.Execution.Context;
using Swarm.Agent.Platform;
using Swarm.Agent.Staging.Outputs;

namespace Swarm.Agent.Execution.Stages;

/// <summary>Takes the outputs of a call as one of the <see cref="LoggedValues"/>, which is not published.</summary>
internal static class SmallValue
{
    /// <summary>From the answer of its host or from its workspace; null if they are files.</summary>
    /// <exception cref="IOException">An answer needs a file after all, which cannot be written.</exception>
    internal static RecordedOutputs? TryCollect(AttemptScope attempt, byte[]? answer)
    {
        string? path = attempt.Workspace.OutputNamed(LoggedValues.File)?.WorkPath;
        if (attempt.Workspace.OutputNamed(FunctionCalls.Attachments) is { } attachments
            && FileCalls.Stat(attachments.WorkPath, follow: false) is not null)
        {
            if (answer is not null && path is not null)
            {
                File.WriteAllBytes(path, answer);
            }

            return null;
        }

        return answer is [_, ..] ? new(LoggedValues.Of(answer), [])
            : answer is [] && path is null ? RecordedOutputs.None
            : IsAllowed(attempt) ? TryRead(path) : null;
    }

    /// <summary>From the content store; null if they stay files.</summary>
    internal static RecordedOutputs? TryReuse(AttemptScope attempt, IReadOnlyList<OutputFile> files) =>
        IsAllowed(attempt) && files is [{ Path: LoggedValues.File } value]
            ? TryRead(attempt.Services.Fabric.Store.PathOf(value.Digest, executable: false)) : null;

    private static bool IsAllowed(AttemptScope attempt) => attempt.Order.MayLogValue && LoggedValues.Suit(attempt.Spec);

    private static RecordedOutputs? TryRead(string? path)
    {
        using SmallFile? file = path is not null && FileCalls.Stat(path, follow: false)
            is { IsFile: true, IsExecutable: false, SizeBytes: > 0 and <= LoggedValues.MaxBytes } found
                ? SmallFile.TryRead(path, found.SizeBytes) : null;
        return file is null ? null : new(LoggedValues.Of(file.Content.ToArray()), []);
    }
}
