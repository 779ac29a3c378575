using System.Text;
using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Isolation;
using Swarm.Agent.Execution.Spawning;
using Swarm.Agent.Platform;
using Swarm.Agent.Staging.Transfers;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Core.Messages;
using Swarm.Plugins;
using Swarm.Plugins.Movers;

namespace Swarm.Agent.Execution.Environments;

/// <summary>
/// The secrets of one attempt. Plugins never see them: they are added when a program starts. A batch system keeps a
/// job's script, so a job reads them from an owner-only file, and its logs are masked when it ends.
/// </summary>
internal sealed class AttemptSecrets
{
    private const string FileName = "secrets";

    // A shorter value would be masked all over the output, and the context would give it away.
    private const int MinLength = 4;

    // A message quotes output that may be cut in the middle of a secret.
    private const int FragmentLength = 8;

    private readonly Dictionary<string, string> _values;

    private AttemptSecrets(Dictionary<string, string> values) => _values = values;

    /// <summary>No secrets.</summary>
    internal static AttemptSecrets None { get; } = new([]);

    internal bool IsEmpty => _values.Count == 0;

    /// <summary>Their values, by variable.</summary>
    internal IReadOnlyDictionary<string, string> Values => _values;

    internal static AttemptSecrets Of(IReadOnlyDictionary<string, string> values) =>
        new(values.ToDictionary(StringComparer.Ordinal));

    /// <summary>Reads the secrets that an attempt asks for from the agent's files.</summary>
    /// <exception cref="SwarmException">One is not configured for its owner, or is unusable.</exception>
    internal static AttemptSecrets Of(RunOrder order, ExecutionOptions options)
    {
        if (!order.Spec.Options.ContainsKey(EnvironmentOptions.Secrets))
        {
            return None;
        }

        DataOwner owner = MoverCatalog.OwnerOf(order);
        Dictionary<string, string> values = new(StringComparer.Ordinal);
        foreach ((string variable, string name) in EnvironmentOptions.SecretsOf(order.Spec))
        {
            string entry = $"the entry '{Printable.Of(name)}' of execution.secrets";
            SecretOptions secret =
                options.Secrets.FirstOrDefault(one => one.Name == name && OwnerList.Includes(one.Owners, owner))
                ?? throw new SwarmException(
                    ErrorCode.PluginRefused,
                    $"{entry} is missing here, or is not for {owner}; ask an operator to add it");
            values[variable] = SecretFile.Read(secret.File, entry) is { Length: >= MinLength } value ? value
                : throw new SwarmException(
                    ErrorCode.CannotStart, $"{entry} is too short to be masked; use {MinLength} characters or more");
        }

        return new AttemptSecrets(values);
    }

    /// <summary>The secrets that an earlier process of the agent gave to a job.</summary>
    internal static AttemptSecrets OfJob(Workspace workspace) => !File.Exists(FileOf(workspace)) ? None : new(
        File.ReadAllLines(FileOf(workspace)).Select(line => line.Split('=', 2)).Where(parts => parts.Length == 2)
            .ToDictionary(parts => parts[0], parts => parts[1], StringComparer.Ordinal));

    /// <summary>The files that a job writes its standard output and standard error to.</summary>
    internal static (string Output, string Error) JobLogsOf(Workspace workspace) =>
        workspace.Order.Spec.Options.ContainsKey(EnvironmentOptions.Secrets)
            ? (Path.Combine(workspace.Root, "unmasked.out"), Path.Combine(workspace.Root, "unmasked.err"))
            : (workspace.OutputLog, workspace.ErrorLog);

    /// <summary>The lines of a job's wrapper script that export the secrets. They start no process.</summary>
    internal static string ScriptOf(Workspace workspace)
    {
        string file = JobEnclosure.Quote(FileOf(workspace));
        return $"""
            [ -r {file} ] || fail {ErrorCode.CannotStart} 'the job cannot read its secrets'
            while IFS= read -r swarm_line; do export "$swarm_line"; done <{file}

            """;
    }

    /// <summary>The same program with the secrets in its variables, and masked in its logs.</summary>
    internal ProcessSpec AddTo(ProcessSpec process) => IsEmpty ? process : process with
    {
        Environment = process.Environment.Where(one => !_values.ContainsKey(one.Key)).Concat(_values)
            .ToDictionary(StringComparer.Ordinal),
        Masked = [.. _values.Values],
    };

    /// <summary>Writes the file of <see cref="ScriptOf"/> and the job's empty logs, all owner-only.</summary>
    internal void BeginJob(Workspace workspace)
    {
        if (!IsEmpty)
        {
            DurableFile.Replace(FileOf(workspace), string.Concat(_values.Select(one => $"{one.Key}={one.Value}\n")));
            (string output, string error) = JobLogsOf(workspace);
            DurableFile.Replace(output, "");
            DurableFile.Replace(error, "");
        }
    }

    /// <summary>Moves the output of a job into the logs of an attempt, masked, and deletes the job's secrets.</summary>
    internal void EndJob(Workspace job, Workspace attempt)
    {
        if (!IsEmpty && File.Exists(FileOf(job)))
        {
            File.Delete(FileOf(job));
            (string output, string error) = JobLogsOf(job);
            MoveMasked(output, attempt.OutputLog);
            MoveMasked(error, attempt.ErrorLog);
        }
    }

    /// <summary>Output without the secrets.</summary>
    internal byte[] Mask(ReadOnlySpan<byte> output)
    {
        StreamMask? mask = IsEmpty ? null : new(_values.Values);
        return mask is null ? output.ToArray() : [.. mask.Pass(output), .. mask.Finish()];
    }

    /// <summary>Masks the <see cref="StepLogs"/> that a program has left, before they are stored or kept.</summary>
    /// <exception cref="IOException">A log cannot be read or replaced.</exception>
    internal void MaskLogs(Workspace workspace)
    {
        if (IsEmpty || FileCalls.RealPath(workspace.AgentDir) is not { } view)
        {
            return;
        }

        EnumerationOptions withoutLinks = new()
        {
            RecurseSubdirectories = true,
            AttributesToSkip = FileAttributes.ReparsePoint,
        };
        foreach (string log in StepLogs.NamesOf(workspace.Order.Spec)
            .Select(name => FileCalls.RealPath(workspace.PathOf(name))).OfType<string>()
            .Where(path => RefPath.IsWithin(path, view)))
        {
            foreach (string file in Directory.Exists(log) ? Directory.GetFiles(log, "*", withoutLinks) : [log])
            {
                ReplaceMasked(file, Path.Combine(workspace.Root, $"masked-{Guid.NewGuid():N}"));
            }
        }
    }

    /// <summary>A message without the secrets, and without long parts of them.</summary>
    internal string Mask(string message)
    {
        if (IsEmpty)
        {
            return message;
        }

        bool[] isHidden = new bool[message.Length];
        foreach (string secret in _values.Values)
        {
            int length = Math.Min(secret.Length, FragmentLength);
            for (int i = 0; i + length <= message.Length; i++)
            {
                if (secret.AsSpan().Contains(message.AsSpan(i, length), StringComparison.Ordinal))
                {
                    isHidden.AsSpan(i, length).Fill(true);
                }
            }
        }

        StringBuilder masked = new();
        for (int i = 0; i < message.Length; i++)
        {
            if (!isHidden[i])
            {
                masked.Append(message[i]);
            }
            else if (i == 0 || !isHidden[i - 1])
            {
                masked.Append(StreamMask.Replacement);
            }
        }

        return masked.ToString();
    }

    private static string FileOf(Workspace workspace) => Path.Combine(workspace.Root, FileName);

    private void MoveMasked(string from, string to)
    {
        try
        {
            if (FileCalls.Stat(from, follow: false) is { IsFile: true, SizeBytes: > 0 })
            {
                CopyMasked(from, to);
            }
        }
        catch (IOException)
        {
            // Losing the log must not fail the job.
        }

        File.Delete(from);
    }

    // A new file takes its place, because it may be a hard link to a shared input.
    private void ReplaceMasked(string file, string scratch)
    {
        if (FileCalls.Stat(file, follow: false) is not { IsFile: true, SizeBytes: > 0 } found)
        {
            return;
        }

        // The replacement is shorter than any secret.
        if (CopyMasked(file, scratch) == found.SizeBytes)
        {
            File.Delete(scratch);
            return;
        }

        File.SetUnixFileMode(scratch, File.GetUnixFileMode(file));
        File.SetLastWriteTimeUtc(scratch, File.GetLastWriteTimeUtc(file));
        File.Move(scratch, file, overwrite: true);
    }

    // Returns the size of the copy.
    private long CopyMasked(string from, string to)
    {
        StreamMask mask = new(_values.Values);
        using FileStream source = new(from, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        using FileStream target = new(to, FileMode.Create, FileAccess.Write, FileShare.ReadWrite);
        byte[] buffer = new byte[64 << 10];
        while (source.Read(buffer) is > 0 and var count)
        {
            target.Write(mask.Pass(buffer.AsSpan(0, count)));
        }

        target.Write(mask.Finish());
        return target.Position;
    }
}
