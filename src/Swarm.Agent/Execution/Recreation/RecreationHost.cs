using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Platform;
using Swarm.Agent.Staging.Transfers;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Recreation;

/// <summary>Provides an attempt's software and external inputs in a user's folder, as an agent would.</summary>
public sealed class RecreationHost : IDisposable
{
    private readonly AgentOptions _options;
    private readonly AgentFolders _folders;
    private readonly PidRegistry _records;
    private readonly ProcessRunner _runner;
    private readonly DataOwner _user = new(CampaignOwner.Local.Name, CampaignOwner.Local.Groups);
    private MoverCatalog? _movers;

    /// <summary>Uses the folder both as the attempt's workspace and as the agent's data root.</summary>
    public RecreationHost(AgentOptions options, string root, TimeProvider time)
    {
        _options = options;
        _folders = new AgentFolders(root);
        _records = new PidRegistry(_folders);
        _runner = new ProcessRunner(options.Execution with { MemoryLimits = MemoryLimits.Off }, _records, time);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _runner.Dispose();
        _records.Dispose();
    }

    /// <summary>Provides as much of an activity's software as this machine can.</summary>
    /// <param name="spec">The activity, with Swarm's variables. Its inputs are in its working directory.</param>
    /// <param name="recorded">The <see cref="RunFigures.Environment"/> of its attempt.</param>
    /// <param name="note">Receives what the user is waiting for.</param>
    /// <param name="cancellationToken">Ends the tools.</param>
    public Task<RecreatedSoftware> ProvideAsync(
        ActivitySpec spec, string recorded, Action<string> note, CancellationToken cancellationToken)
    {
        // The graph lacks the producers of its inputs, so it cannot hold the activity itself.
        ActivitySpec standIn = new() { Name = "debug", Plugin = "noop" };
        CampaignGraph graph = CampaignGraph.Create(CampaignId.New(), standIn.Name, [standIn], []);
        RunOrder order = new(new ActivityId(graph.Id, 0), Attempt.First, graph, new Dictionary<int, ProducedOutput>())
        {
            Adjusted = spec,
        };
        Workspace workspace = new(_folders, order, _folders.Root);
        return new SoftwareRecreator(_runner, _folders, workspace, new RecordedSoftware(recorded), _user, note)
            .RunAsync(_options.Id, cancellationToken);
    }

    /// <summary>Downloads an external file or folder to a path.</summary>
    /// <exception cref="SwarmException">No mover can fetch it.</exception>
    public async Task FetchAsync(DataRef.Uri location, string target, CancellationToken cancellationToken)
    {
        MoverTools tools = new(_runner, _options.Fabric.StallTimeout, _runner.Time)
        {
            TemporaryFolder = _folders.Scratch,
        };
        _movers ??= new MoverCatalog(await OfferedMovers.OfAsync(_options.Movers, tools, cancellationToken));
        string reason = $"this machine has no mover for {location.Scheme}://; add one to movers.programs";
        foreach (IDataMover mover in _movers.Fetching(location, 1))
        {
            try
            {
                await _folders.InScratchAsync(scratch => DownloadAsync(
                    mover.ForOwner(_user), location with { Digest = null }, scratch, target, cancellationToken));
                return;
            }
            catch (SwarmException unavailable) when (unavailable.Code == ErrorCode.CannotStart)
            {
                reason = unavailable.Message;
            }
        }

        throw new SwarmException(ErrorCode.InputMissing, reason);
    }

    // A mover leaves partial files and their state, which must not pass for the input.
    private static async Task<int> DownloadAsync(
        IDataMover mover, DataRef.Uri location, string scratch, string target, CancellationToken cancellationToken)
    {
        MoveRequest move = new()
        {
            Remote = location,
            Files = await mover.ListAsync(location, cancellationToken),
            LocalPath = Path.Combine(scratch, "data"),
            Moved = _ => { },
        };
        if (move.Files.Count == 0 || (!move.IsOneFile && !move.Files.All(file => RefPath.IsPlain(file.Path))))
        {
            throw new SwarmException(ErrorCode.InputMissing, "it has no files, or one whose name is not supported");
        }

        foreach (RemoteFile file in move.Files)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(move.PathOf(file))!);
        }

        await mover.FetchAsync(move, cancellationToken);
        foreach (RemoteFile file in move.Files)
        {
            (string from, string to) = (move.PathOf(file), Path.Join(target, file.Path));
            if (FileCalls.Stat(from, follow: false) is not { IsFile: true } facts
                || (file.SizeBytes >= 0 && facts.SizeBytes != file.SizeBytes)
                || (file.Digest is { } sent && (await FileHasher.HashAsync(from, cancellationToken)).Digest != sent))
            {
                throw new SwarmException(ErrorCode.TransferFailed, "it arrived damaged; repeat the command");
            }

            ushort mode = file.Executable ? FileStat.Runnable : FileStat.ReadOnly;
            FileCalls.SetMode(from, (ushort)(mode | FileStat.OwnerWrites));
            Directory.CreateDirectory(Path.GetDirectoryName(to)!);
            File.Move(from, to, overwrite: true);
        }

        return move.Files.Count;
    }
}
