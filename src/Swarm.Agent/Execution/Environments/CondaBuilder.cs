using System.Text.RegularExpressions;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Platform;
using Swarm.Agent.Programs;
using Swarm.Agent.Staging.Transfers;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Environments;

/// <summary>
/// Builds each conda environment once, one at a time because they share a package cache. An environment cannot be
/// moved, so it is built in place and counts only when its mark has been written.
/// </summary>
internal sealed partial class CondaBuilder(ProcessRunner runner, AgentFolders folders, KnownServers servers)
    : IDisposable
{
    private const int MaxRemembered = 1000;

    // Checking the files of an environment that is in use takes 1 % of the time.
    private const int CheckPauseFactor = 100;

    private static readonly TimeSpan s_buildLimit = TimeSpan.FromHours(4);

    private readonly SharedWork<string, Location> _located = new(MaxRemembered);
    private readonly SharedWork<string, CondaPrefix> _built = new(MaxRemembered);

    private CondaStore Store => field ??= new(folders.Environments, runner.Time);

    /// <inheritdoc/>
    public void Dispose()
    {
        _located.Dispose();
        _built.Dispose();
    }

    /// <summary>The environment, which is built first if necessary.</summary>
    /// <param name="request">What it consists of.</param>
    /// <param name="announce">Called if the attempt has to wait for a build.</param>
    /// <param name="cancellationToken">Ends the build.</param>
    /// <exception cref="SwarmException">It cannot be built.</exception>
    internal async Task<CondaPrefix> GetAsync(
        CondaRequest request, Func<ValueTask> announce, CancellationToken cancellationToken)
    {
        if (EnvironmentTools.GetCondaProblem(runner.Options) is { } problem)
        {
            throw new SwarmException(ErrorCode.PluginRefused, problem);
        }

        // A guess does not replace an environment that already has builds for GPUs, and with it its results.
        CondaRequest plain = request with { Cuda = null, IsCudaAssumed = false };
        if (request.IsCudaAssumed && !Store.Has(request.Key) && Store.Has(plain.Key)
            && await GetAsync(plain, announce, cancellationToken) is var built && built.Packages.Any(ForGpus().IsMatch)
            && !built.Packages.Any(package => package.Contains("=cpu", StringComparison.Ordinal)))
        {
            return built;
        }

        Location location = await _located.GetAsync(
            request.Key,
            known => runner.Time.GetElapsedTime(known.CheckedAt) < known.CheckTime * CheckPauseFactor,
            () => Task.FromResult(Locate(request.Key)),
            cancellationToken);
        string folder = location.Folder;
        await (Store.TryUse(folder) ? ValueTask.CompletedTask : announce());
        return await _built.GetAsync(folder, _ => Store.TryUse(folder), MakeAsync, cancellationToken);

        async Task<CondaPrefix> MakeAsync()
        {
            await (Store.TryUse(folder) ? Task.CompletedTask
                : servers.CallAsync(ServersOf(request), () => ProvideAsync(request, location, cancellationToken)));
            return CondaPrefix.Read(folder);
        }
    }

    // 'conda env create' has no way to leave out the channels of its own configuration.
    private static string RemedyFor(ProcessResult built) =>
        built.ErrorTail.Contains("CondaToS", StringComparison.Ordinal)
            ? "it also uses the channels of the agent's .condarc files, and the terms of one are not accepted; remove "
                + "that channel ('conda config --show-sources'), run 'conda tos accept', or install micromamba"
            : "check the packages and their channels";

    // A channel's path may hold a token.
    private static string ServersOf(CondaRequest request) => request.Channels.Count == 0
        ? $"the channels of conda environment {request.Key[..8]}"
        : "conda channel " + Printable.Of(string.Join(" or ", request.Channels.Select(
            channel => Uri.TryCreate(channel, UriKind.Absolute, out Uri? url) ? url.Authority : channel)), 100);

    [GeneratedRegex(@"(CondaHTTPError: HTTP|Transfer finalized, status:) (429|50[0234]) ")]
    private static partial Regex BusyChannel();

    // The numbers are libcurl's for a failed lookup, and for a connection that is refused, broken or too slow.
    [GeneratedRegex(@"CondaHTTPError: HTTP 000 |Download error \((5|6|7|18|28|52|55|56)\)")]
    private static partial Regex SilentChannel();

    [GeneratedRegex("cuda|rocm")]
    private static partial Regex ForGpus();

    private Location Locate(string key)
    {
        long start = runner.Time.GetTimestamp();
        (string folder, IReadOnlyList<string> replaced) = Store.Locate(key);
        return new Location(folder, replaced, start, runner.Time.GetElapsedTime(start));
    }

    // A replacement has the same versions while the channels have them, so that earlier results stay valid.
    private async Task ProvideAsync(CondaRequest request, Location location, CancellationToken cancellationToken)
    {
        bool isReplacement = location.Replaced.Count > 0;
        try
        {
            await BuildAsync(
                isReplacement ? request with { Pins = location.Replaced } : request,
                location.Folder,
                cancellationToken);
        }
        catch (SwarmException gone) when (isReplacement && gone is { Code: ErrorCode.PluginRefused, Outage: null })
        {
            await BuildAsync(request, location.Folder, cancellationToken);
        }
    }

    private async Task BuildAsync(CondaRequest request, string folder, CancellationToken cancellationToken)
    {
        string source = Path.Combine(folders.Environments, "source");
        Directory.CreateDirectory(folders.Environments);
        Store.CleanUp();
        CondaStore.Remove(folder);
        FolderRemoval.Remove(source);
        Directory.CreateDirectory(source);
        try
        {
            if (request.FileName.Length > 0)
            {
                await File.WriteAllTextAsync(Path.Combine(source, request.FileName), request.Text, cancellationToken);
            }

            Dictionary<string, string> variables = VariablesFor(request);
            if (request.Pins.Count > 0)
            {
                AddPins(variables, request.Pins, source);
            }

            string tool = EnvironmentTools.FindConda(runner.Options) ?? "conda";
            ProcessSpec build = new()
            {
                FileName = tool,
                Arguments = ["--version"],
                WorkingDirectory = source,
                Environment = variables,
                TimeLimit = s_buildLimit,
            };
            bool isConda = await HasCondasCommandsAsync(build, cancellationToken);
            build = build with { Arguments = request.ArgumentsFor(isConda, folder) };
            ProcessResult built = await RunInScratchAsync(build, cancellationToken);
            Store.RecordCache();
            EnvironmentTools.Require(
                built,
                $"{Path.GetFileName(tool)} cannot build its environment; {RemedyFor(built)}",
                BusyChannel().IsMatch(built.ErrorTail) ? Outage.BusyServer
                    : SilentChannel().IsMatch(built.ErrorTail) ? Outage.SilentServer : null);
            CondaPrefix prefix = CondaPrefix.Read(folder);
            prefix.RequireUsable();

            // The mark must not reach the disk before the files do.
            await runner.RunAsync(build with { FileName = "sync", Arguments = ["-f", folder] }, cancellationToken);
            CondaStore.Mark(prefix);
        }
        catch
        {
            CondaStore.Remove(folder);
            throw;
        }
    }

    // Pip downloads, unpacks and compiles packages in TMPDIR.
    private Task<ProcessResult> RunInScratchAsync(ProcessSpec build, CancellationToken cancellationToken) =>
        folders.InScratchAsync(async scratch =>
        {
            Dictionary<string, string> variables = new(build.Environment)
            {
                [RunEnvironment.TemporaryVariable] = scratch,
            };
            return await ReserveWatch.RunAsync(
                folders.Environments,
                async token => await runner.RunAsync(build with { Environment = variables }, token),
                cancellationToken);
        });

    // Mamba 1 wraps conda, and prints its version too. Mamba 2 has the commands of micromamba.
    private async Task<bool> HasCondasCommandsAsync(ProcessSpec version, CancellationToken cancellationToken) =>
        Path.GetFileName(version.FileName) is var name && name == "mamba"
            ? (await runner.RunAsync(version, cancellationToken)).OutputTail
                .Contains("conda ", StringComparison.Ordinal)
            : !name.Contains("mamba", StringComparison.Ordinal);

    // As settings of the tools, pins apply to every kind of file, and leave its channels and variables alone.
    private static void AddPins(Dictionary<string, string> variables, IEnumerable<string> pins, string source)
    {
        ILookup<bool, string> isOfPip = pins.ToLookup(pin => pin.Contains("==", StringComparison.Ordinal));
        string constraints = Path.Combine(source, "constraints.txt");
        File.WriteAllLines(constraints, isOfPip[true]);

        // Pip would split a path at its spaces.
        variables["PIP_CONSTRAINT"] = new Uri(constraints).AbsoluteUri;
        variables["CONDA_PINNED_PACKAGES"] = string.Join('&', isOfPip[false]);
        variables["MAMBA_PINNED_PACKAGES"] = string.Join(',', isOfPip[false]);
    }

    private Dictionary<string, string> VariablesFor(CondaRequest request)
    {
        Dictionary<string, string> variables = EnvironmentTools.NetworkVariables(runner.Options);
        variables["MAMBA_ROOT_PREFIX"] = Path.Combine(folders.Environments, "cache");
        variables["CONDA_PKGS_DIRS"] = Store.Cache;
        variables[RunEnvironment.NoUserSiteVariable] = "1";
        variables["CONDA_REGISTER_ENVS"] = "false";
        variables["CONDA_NOTIFY_OUTDATED_CONDA"] = "false";
        variables["CONDA_NUMBER_CHANNEL_NOTICES"] = "0";
        if (request.Cuda is { } cuda)
        {
            variables[CondaRequest.CudaVariable] = cuda;
        }

        if (request.Channels.Count > 0)
        {
            variables["CONDA_CHANNELS"] = string.Join(',', request.Channels);
        }

        return variables;
    }

    private sealed record Location(string Folder, IReadOnlyList<string> Replaced, long CheckedAt, TimeSpan CheckTime);
}
