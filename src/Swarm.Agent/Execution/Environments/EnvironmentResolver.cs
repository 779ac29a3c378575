using System.Text;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Programs;
using Swarm.Agent.Staging;
using Swarm.Agent.Staging.Inputs;
using Swarm.Agent.Staging.Transfers;
using Swarm.Agent.Storage;
using Swarm.Core.Messages;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Environments;

/// <summary>Finds the modules, conda packages and image that an activity gets on this agent.</summary>
internal sealed class EnvironmentResolver(ProcessRunner runner, DataFabric fabric) : IDisposable
{
    private const int MaxFileBytes = 16 << 20;

    private readonly CondaBuilder _conda = new(runner, fabric.Folders, fabric.Servers);
    private readonly RegistryImages _images = new(runner, fabric);

    /// <inheritdoc/>
    public void Dispose()
    {
        _conda.Dispose();
        _images.Dispose();
    }

    /// <summary>Resolves an attempt's software. It builds a conda environment, but pulls no image.</summary>
    /// <param name="announce">Receives what the attempt waits for.</param>
    /// <param name="cancellationToken">Ends the tools.</param>
    /// <exception cref="SwarmException">This agent cannot provide it.</exception>
    internal async ValueTask<ResolvedEnvironment> ResolveAsync(
        RunOrder order, ContentPins.Scope pins, Func<string, ValueTask> announce, CancellationToken cancellationToken)
    {
        ActivitySpec spec = order.Spec;
        if (EnvironmentRules.ProblemsOf(spec, null).FirstOrDefault() is { } problem)
        {
            throw new SwarmException(ErrorCode.PluginRefused, problem);
        }

        if (!EnvironmentOptions.HasSoftware(spec))
        {
            return ResolvedEnvironment.None;
        }

        TransferTracker transfers = new(() => announce(""));
        if (spec.Options.TryGetValue(EnvironmentOptions.Image, out string? reference))
        {
            (ImageName name, ImageManifest manifest) =
                await _images.ResolveAsync(ImageName.Parse(reference)!, order, pins, transfers, cancellationToken);
            return new ResolvedEnvironment($"image: {name}", manifest.Digest) { Image = (name, manifest) };
        }

        if (EnvironmentOptions.HasConda(spec) && RequiredIsolation.GetReason(order.Owner, runner.Options) is { } reason)
        {
            throw new SwarmException(ErrorCode.PluginRefused, $"{reason}, and {EnvironmentTools.CondaEscapes}");
        }

        CondaPrefix? conda = !EnvironmentOptions.HasConda(spec) ? null : await _conda.GetAsync(
            (await CondaRequestOfAsync(order, pins, transfers, cancellationToken)).For(spec, runner.Options.Conda),
            () => announce("building its conda environment"),
            cancellationToken);
        string[] modules = EnvironmentOptions.WordsOf(spec, EnvironmentOptions.Modules);
        Dictionary<string, string> variables = await fabric.Folders.InScratchAsync(scratch =>
            Activation.RunAsync(runner, modules, conda, CampaignPaths.Of(order), scratch, cancellationToken));
        return Describe(modules.Length > 0, conda, variables);
    }

    /// <summary>Places the archive of a registry image at a path.</summary>
    /// <returns>The archive, and the bytes that were transferred for it.</returns>
    /// <exception cref="SwarmException">The image is not available, or the disk is full.</exception>
    internal async Task<(StagedInput Archive, long Bytes)> StageImageAsync(
        (ImageName Name, ImageManifest Manifest) image,
        RunOrder order,
        ContentPins.Scope pins,
        string path,
        Func<string, ValueTask> announce,
        CancellationToken cancellationToken)
    {
        TransferTracker transfers = new(() => announce("fetching its image"));
        Digest archive =
            await _images.FetchAsync(image.Name, image.Manifest, order, pins, transfers, cancellationToken);
        await fabric.Store.ShareIntoAsync(archive, path, executable: false, cancellationToken);
        return (new StagedInput(new DataRef.Relative("image"), [path]) { Digest = archive }, transfers.Bytes);
    }

    private static ResolvedEnvironment Describe(
        bool hasModules, CondaPrefix? conda, Dictionary<string, string> variables)
    {
        List<string> lines = [];
        List<string> checksums = [.. conda?.Checksums ?? []];
        if (hasModules)
        {
            lines.Add($"modules: {variables.GetValueOrDefault("LOADEDMODULES", "").Replace(':', ' ')}");
            checksums.AddRange(variables.GetValueOrDefault("_LMFILES_", "").Split(':').Where(File.Exists)
                .Select(file => Digest.Of(File.ReadAllBytes(file)).ToString()));
        }

        if (conda is not null)
        {
            lines.Add($"conda: {string.Join(' ', conda.Packages)}");
        }

        return new ResolvedEnvironment(
            string.Join('\n', lines),
            Digest.Of(Encoding.UTF8.GetBytes(string.Join('\0', lines.Concat(checksums)))))
        {
            Variables = variables,
            CondaFolder = conda?.Folder,
        };
    }

    private async Task<CondaRequest> CondaRequestOfAsync(
        RunOrder order, ContentPins.Scope pins, TransferTracker transfers, CancellationToken cancellationToken)
    {
        ActivitySpec spec = order.Spec;
        if (EnvironmentOptions.CondaFileOf(spec) is not { } input)
        {
            return CondaRequest.Of(
                EnvironmentOptions.WordsOf(spec, EnvironmentOptions.CondaPackages), runner.Options.Conda);
        }

        IReadOnlyList<PlannedFile> files;
        try
        {
            files = await fabric.PlannerFor(order, pins, transfers).PlanAsync(input, cancellationToken);
        }
        catch (StagingEndedException)
        {
            throw new SwarmException(ErrorCode.InputMissing, "its conda file is not available on this agent");
        }

        if (files is not [{ IsDirectory: false, SizeBytes: <= MaxFileBytes } file] || file.Target != input.Name)
        {
            throw new SwarmException(
                ErrorCode.BadReference, "its conda file is a folder or larger than 16 MiB; name an environment file");
        }

        using StreamReader reader = new(
            (file.Digest is { } digest ? fabric.Store.TryOpen(digest) : File.OpenRead(file.LocalPath!))
            ?? throw new SwarmException(ErrorCode.InputMissing, "its conda file has left the store"));
        return CondaRequest.OfFile(await reader.ReadToEndAsync(cancellationToken), runner.Options.Conda);
    }
}
