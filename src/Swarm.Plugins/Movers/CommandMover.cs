using Swarm.Model;

namespace Swarm.Plugins.Movers;

/// <summary>
/// Transfers files by running a storage tool's command for each. A file gets its name only when it is complete, here
/// and, if the tool can rename, at the server.
/// </summary>
/// <param name="setup">The tool and its schemes.</param>
/// <param name="credentials">The configured credentials for these schemes.</param>
/// <param name="tools">The agent's services.</param>
internal sealed class CommandMover(
    CommandSetup setup, IReadOnlyList<CommandCredentialOptions> credentials, MoverTools tools) : IDataMover
{
    private const int MaxDepth = 128;
    private const int MaxFiles = 1_000_000;
    private const int ParallelDownloads = 4;

    private static readonly TimeSpan s_fileCost = TimeSpan.FromMilliseconds(200);

    /// <inheritdoc/>
    public string Name => setup.Name;

    /// <inheritdoc/>
    public string Description => $"{setup.Schemes[0]}:// with the command {Tool.Get[0]}";

    /// <inheritdoc/>
    public IReadOnlyList<string> Schemes => setup.Missing.Any() ? [] : setup.Schemes;

    /// <inheritdoc/>
    public bool CanSend => Tool.Put.Count > 0;

    private StorageTool Tool => setup.Tool;

    /// <summary>The credentials that list the owner for whom it acts.</summary>
    private IReadOnlyList<CommandCredentialOptions> Logins { get; init; } = [];

    /// <summary>That owner, if a sandbox hides the account's own credentials from their programs.</summary>
    private DataOwner? Sandboxed { get; init; }

    /// <inheritdoc/>
    public IDataMover ForOwner(DataOwner owner)
    {
        CommandCredentialOptions[] own = [.. credentials.Where(one => OwnerList.Includes(one.Owners, owner))];
        bool isSandboxed = tools.SandboxesAll || owner.Groups.Contains(DataOwner.Sandboxed);
        return own.Length == 0 && !isSandboxed ? this
            : new CommandMover(setup, credentials, tools) { Logins = own, Sandboxed = isSandboxed ? owner : null };
    }

    /// <inheritdoc/>
    public ValueTask<PluginReport> ReportAsync(CancellationToken cancellationToken)
    {
        string[] problems =
        [
            .. setup.Missing.Select(program => $"{program} is not on PATH: install it, or set movers.commands.paths"),
            .. credentials.Where(one => one.SecretVariable is not null)
                .SelectMany(one => SecretFile.ProblemOf(() => StorageSession.SecretOf(one))),
        ];
        return ValueTask.FromResult(new PluginReport(
            problems.Length == 0, "", problems.Length > 0 ? problems : [$"uses {setup.Programs[Tool.Get[0]]}"]));
    }

    /// <inheritdoc/>
    public TimeSpan CostOf(int files) => s_fileCost * (files + 1);

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<RemoteFile>> ListAsync(DataRef.Uri remote, CancellationToken cancellationToken) =>
        ListAsync(remote, enters: _ => true, cancellationToken);

    /// <inheritdoc/>
    public async ValueTask FetchAsync(MoveRequest move, CancellationToken cancellationToken)
    {
        (StorageUrl root, StorageSession session) = Open(move.Remote);
        ParallelOptions parallel = new()
        {
            MaxDegreeOfParallelism = move.MaxBytesPerSecond > 0 ? 1 : ParallelDownloads,
            CancellationToken = cancellationToken,
        };
        await Parallel.ForEachAsync(
            move.Files.Where(file => file.Version.Length == 0 || !File.Exists(move.PathOf(file))
                || new FileInfo(move.PathOf(file)).Length != file.SizeBytes),
            parallel,
            async (file, token) => await DownloadAsync(session, root.Below(file.Path), move, file, token));
    }

    /// <inheritdoc/>
    public async ValueTask SendAsync(MoveRequest move, CancellationToken cancellationToken)
    {
        (StorageUrl root, StorageSession session) = Open(move.Remote);
        IReadOnlyList<RemoteFile> existing = [];
        try
        {
            // The rest of a shared destination may be huge, or unreadable.
            HashSet<string> written = [.. move.Files.SelectMany(file => StorageUpload.FoldersAbove(file.Path))];
            existing = Tool.List.Count == 0 ? [] : await ListAsync(move.Remote, written.Contains, cancellationToken);
        }
        catch (SwarmException absent) when (absent.Code == ErrorCode.InputMissing)
        {
            // The destination is new.
        }

        if (Tool.CannotReplace)
        {
            HashSet<string> present = [.. existing.Select(file => file.Path)];
            foreach (RemoteFile file in move.Files.Where(file => present.Contains(file.Path)))
            {
                await RequireEqualAsync(session, root.Below(file.Path), move.PathOf(file), cancellationToken);
            }

            move = move with { Files = [.. move.Files.Where(file => !present.Contains(file.Path))] };
        }

        await new StorageUpload(Tool, session, move)
            .RunAsync(root, [.. existing.Select(file => file.Path)], cancellationToken);
    }

    // Names that begin with ".swarm-" are reserved, and include the uploads in progress.
    private static bool IsSkipped(StorageListing.Entry entry) =>
        entry is { Name: "." or ".." } or { Name: "", IsFolder: true }
        || entry.Name.Split('/').Any(name => name == ".swarm" || name.StartsWith(".swarm-", StringComparison.Ordinal));

    private static long ProgressIn(string folder)
    {
        try
        {
            // A command with several streams writes into a file that has its final size already.
            return new DirectoryInfo(folder).EnumerateFiles()
                .Aggregate(0L, (sum, file) => unchecked(sum + file.Length + file.LastWriteTimeUtc.Ticks));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // A file was renamed meanwhile.
            return -1;
        }
    }

    // A folder that it does not enter is listed by its path and a slash.
    private async ValueTask<IReadOnlyList<RemoteFile>> ListAsync(
        DataRef.Uri remote, Func<string, bool> enters, CancellationToken cancellationToken)
    {
        (StorageUrl root, StorageSession session) = Open(remote);
        if (Tool.List.Count == 0)
        {
            return [new RemoteFile("", -1)];
        }

        if (Tool.Stat.Count > 0
            && await session.ListAsync(Tool.Stat, root, cancellationToken) is [{ IsFolder: false } one])
        {
            return [new RemoteFile("", one.SizeBytes) { Version = one.Version }];
        }

        List<RemoteFile> files = [];
        Stack<string> folders = new([""]);
        while (files.Count <= MaxFiles && folders.TryPop(out string? folder))
        {
            if (folder.AsSpan().Count('/') >= MaxDepth)
            {
                throw new SwarmException(ErrorCode.BadReference, $"{root.Shown} has folders {MaxDepth} deep");
            }

            foreach (StorageListing.Entry entry in
                await session.ListAsync(Tool.List, root.Below(folder), cancellationToken))
            {
                string path = RefPath.Join(folder, entry.Name);
                if (IsSkipped(entry))
                {
                    continue;
                }

                if (entry.IsFolder && enters(path))
                {
                    folders.Push(path);
                }
                else
                {
                    files.Add(new(entry.IsFolder ? $"{path}/" : path, entry.SizeBytes) { Version = entry.Version });
                }
            }
        }

        return files;
    }

    private (StorageUrl Url, StorageSession Session) Open(DataRef.Uri remote)
    {
        StorageUrl url = StorageUrl.Of(remote, Tool.NeedsHost);
        CommandCredentialOptions? login = Logins.Where(one => Covers(one.Prefix)).MaxBy(one => one.Prefix.Length);
        return login is null && Sandboxed is not null
            ? throw new SwarmException(
                ErrorCode.NotAllowed,
                $"the programs of {Sandboxed} run in a sandbox, and {Name} would use the agent's own login for "
                + $"{url.Shown}; list the user for that URL in movers.commandCredentials")
            : (url, new StorageSession(Tool, setup.Programs, tools).LogIn(url, login));

        bool Covers(string prefix) => $"{url}/".StartsWith(CommandSetup.Normalize(prefix), StringComparison.Ordinal);
    }

    // An interrupted upload has left some of its files, which need not be sent again.
    private async Task RequireEqualAsync(
        StorageSession session, StorageUrl url, string local, CancellationToken cancellationToken)
    {
        string folder = Directory.CreateDirectory(tools.NewTemporaryPath("compare")).FullName;
        string copy = Path.Combine(folder, "file");
        try
        {
            await session.RunAsync(
                Tool.Fill(Tool.Get, url, copy), url, tools.StallTimeout, () => ProgressIn(folder), cancellationToken);
            if (await HashAsync(copy) != await HashAsync(local))
            {
                throw new SwarmException(
                    ErrorCode.BadReference,
                    $"{url.Shown} has other content, and {Tool.Get[0]} cannot replace a file; remove it, or choose "
                    + "another destination");
            }
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }

        async Task<Digest> HashAsync(string path)
        {
            await using FileStream file = File.OpenRead(path);
            using DigestBuilder digest = new();
            byte[] buffer = new byte[1 << 16];
            while (await file.ReadAsync(buffer, cancellationToken) is > 0 and int length)
            {
                digest.Append(buffer.AsSpan(0, length));
            }

            return digest.Finish();
        }
    }

    private async Task DownloadAsync(
        StorageSession session, StorageUrl url, MoveRequest move, RemoteFile file, CancellationToken cancellationToken)
    {
        // It is beside the data, so the agent deletes a leftover with the rest of the download, and never imports it.
        string folder = Directory.CreateDirectory($"{move.LocalPath}.{Guid.NewGuid():N}").FullName;
        string partial = Path.Combine(folder, "file");
        try
        {
            string[] get = Tool.WithRate(Tool.Fill(Tool.Get, url, partial), move.MaxBytesPerSecond);
            await session.RunAsync(get, url, tools.StallTimeout, () => ProgressIn(folder), cancellationToken);
            if (!File.Exists(partial))
            {
                throw new SwarmException(ErrorCode.TransferFailed, $"{url.Shown}: {Tool.Get[0]} wrote no file");
            }

            move.Moved(new FileInfo(partial).Length);
            File.Move(partial, move.PathOf(file), overwrite: true);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }
}
