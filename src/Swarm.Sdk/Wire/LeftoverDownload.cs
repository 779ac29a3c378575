using V1 = Swarm.Protocol.V1;

namespace Swarm.Sdk.Wire;

/// <summary>
/// Saves a campaign's <see cref="Leftovers"/> as <c>FOLDER/ACTIVITY/path</c>, each only if whole. What an earlier
/// download has put there is set aside, so that the folder shows one attempt.
/// </summary>
internal sealed class LeftoverDownload(SwarmClient client, string folder)
{
    private const UnixFileMode OwnerUses = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const int Permissions = 0x1ff;

    private readonly SavedFiles _files = new() { AreLeftovers = true };
    private readonly HashSet<string> _activities = [];

    /// <inheritdoc cref="SavedFiles.Warnings"/>
    internal IEnumerable<string> Warnings => _files.Warnings;

    /// <summary>The full paths of the saved files.</summary>
    internal List<string> Saved { get; } = [];

    /// <summary>The activities whose leftovers are missing, and why.</summary>
    internal List<(string Activity, string Problem)> Missing { get; } = [];

    /// <param name="campaign">The campaign.</param>
    /// <param name="activity">One of its activities; empty for all.</param>
    /// <param name="cancellationToken">Cancels the download.</param>
    /// <exception cref="SwarmException">The agent refuses, or the folder cannot be written.</exception>
    internal async Task RunAsync(string campaign, string activity, CancellationToken cancellationToken)
    {
        V1.LeftoversRequest request = new() { Campaign = campaign, Activity = activity };
        Part? part = null;
        try
        {
            await foreach (V1.LeftoverChunk chunk in client
                .StreamAsync((c, r, o) => c.ReadLeftovers(r, o), request, cancellationToken).ConfigureAwait(false))
            {
                if (chunk.Content.IsEmpty)
                {
                    await EndAsync(part, cancellationToken).ConfigureAwait(false);
                    part = null;
                    part = Begin(chunk);
                }
                else if (part is not null)
                {
                    await part.Stream.WriteAsync(chunk.Content.Memory, cancellationToken).ConfigureAwait(false);
                }
            }

            await EndAsync(part, cancellationToken).ConfigureAwait(false);
            await SetEarlierAsideAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            throw new SwarmException(
                ErrorCode.TransferFailed,
                $"'{folder}' cannot be written: {refused.Message} Name another folder.",
                refused);
        }
        finally
        {
            if (part is not null)
            {
                await part.Stream.DisposeAsync().ConfigureAwait(false);
                File.Delete(part.Stream.Name);
            }
        }
    }

    private static string ActivityOf(string attempt) => attempt.Split(Leftovers.AttemptInfix)[0];

    // The folders of an activity's other attempts may be from before a retry, or from another run.
    private Task SetEarlierAsideAsync(CancellationToken cancellationToken)
    {
        ResultFolder files = new(folder, "");
        IEnumerable<string> others = (Saved.Count == 0 ? [] : new DirectoryInfo(folder).GetDirectories())
            .Where(attempt => _activities.Contains(ActivityOf(attempt.Name)))
            .SelectMany(attempt => files.FilesAt(attempt.Name))
            .Except(ResultRecord.Peek(folder).Select(result => result.Path));
        return _files.SetAsideAsync([.. others.Select(files.PathOf).Except(Saved)], cancellationToken);
    }

    private Part? Begin(V1.LeftoverChunk chunk)
    {
        string path = $"{chunk.Activity}/{chunk.Path}";
        if (chunk.Problem.Length > 0 || !RefPath.IsPlain(path))
        {
            Missing.Add((chunk.Activity, chunk.Problem.Length > 0 ? chunk.Problem : "a path leads out of the folder"));
            return null;
        }

        _activities.Add(ActivityOf(chunk.Activity));
        string target = Path.GetFullPath(Path.Combine(folder, path));
        Directory.CreateDirectory(Path.GetDirectoryName(target)!);
        FileStreamOptions options = new() { Mode = FileMode.CreateNew, Access = FileAccess.Write, BufferSize = 0 };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = (UnixFileMode)(chunk.Mode & Permissions) | OwnerUses;
        }

        return new Part(chunk, target, new FileStream(PartFiles.For(target, Environment.ProcessId), options));
    }

    private async Task EndAsync(Part? part, CancellationToken cancellationToken)
    {
        if (part is null)
        {
            return;
        }

        bool isWhole = (ulong)part.Stream.Position == part.Head.SizeBytes;
        await part.Stream.DisposeAsync().ConfigureAwait(false);
        if (isWhole)
        {
            Digest content =
                await FileContent.DigestOfAsync(new(part.Stream.Name), cancellationToken).ConfigureAwait(false);
            await _files.AdmitAsync([(part.Target, content)], cancellationToken).ConfigureAwait(false);
            File.Move(part.Stream.Name, part.Target, overwrite: true);
            Saved.Add(part.Target);
        }
        else
        {
            File.Delete(part.Stream.Name);
            Missing.Add((part.Head.Activity, "a transfer was cut off; try again"));
        }
    }

    private sealed record Part(V1.LeftoverChunk Head, string Target, FileStream Stream);
}
