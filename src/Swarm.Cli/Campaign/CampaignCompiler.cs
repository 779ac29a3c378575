using System.Text;
using Swarm.Cli.Compilation;
using Swarm.Model;
using Swarm.Plugins;

namespace Swarm.Cli.Campaign;

/// <summary>Compiles campaigns with the built-in compiler, unless the .NET SDK could give another result.</summary>
/// <param name="dataFolder">Creates the folder below which the programs are cached, and returns it.</param>
/// <param name="variable">Reads an environment variable.</param>
/// <param name="time">The clock.</param>
internal sealed class CampaignCompiler(Func<string> dataFolder, Func<string, string?> variable, TimeProvider time)
{
    // In a path, these have a meaning that only MSBuild resolves.
    private const string MSBuildSyntax = "*?$@%;\"\\\0";

    private (string Assembly, Task<CampaignBuild> Build)? _begun;

    /// <summary>Compiles a file during some work, whose call of <see cref="BuildAsync"/> gets the result.</summary>
    /// <exception cref="FormatException">An include is missing.</exception>
    /// <exception cref="HostConfigurationException">There is no folder for the cache.</exception>
    internal async Task<int> CompileDuringAsync(
        FileInfo file, Func<Task<int>> work, CancellationToken cancellationToken)
    {
        if (WorkflowFileImporter.IsDocument(file))
        {
            return await work();
        }

        using CancellationTokenSource ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task compiling = BuildAsync(file.FullName, ended.Token);
        try
        {
            return await work();
        }
        finally
        {
            await ended.CancelAsync();
            await compiling.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Compiles a file as it is now, or finds its program in the cache.</summary>
    /// <exception cref="FormatException">An include is missing.</exception>
    /// <exception cref="HostConfigurationException">The cache cannot be written.</exception>
    internal Task<CampaignBuild> BuildAsync(string file, CancellationToken cancellationToken)
    {
        if (ProgramFile.IsProject(file))
        {
            return Task.FromResult(new CampaignBuild(null, [], "it is a project"));
        }

        List<CSharpSource> sources = [new(file, File.ReadAllBytes(file))];
        if ((AddIncludes(sources) ?? BuildSettings.Find([.. sources.Select(one => one.Path)], variable)) is { } reason)
        {
            return Task.FromResult(new CampaignBuild(null, [], reason));
        }

        AssemblyCache cache = new(Path.Combine(dataFolder(), "swarm-programs"), time);
        string assembly = cache.PathOf(sources);
        if (_begun?.Assembly != assembly)
        {
            // Its own thread leaves the small thread pool to the rest of the command.
            _begun = (assembly, Task.Factory.StartNew(
                () => FindOrCompileAsync(sources, cache, assembly, cancellationToken), cancellationToken,
                TaskCreationOptions.LongRunning, TaskScheduler.Default).Unwrap());
        }

        return _begun.Value.Build.WaitAsync(cancellationToken);
    }

    private async Task<CampaignBuild> FindOrCompileAsync(
        List<CSharpSource> sources, AssemblyCache cache, string assembly, CancellationToken cancellationToken)
    {
        if (cache.TryUse(assembly))
        {
            return new CampaignBuild(assembly, []);
        }

        string reasonFile = Path.ChangeExtension(assembly, ".needs-sdk");
        if (cache.TryUse(reasonFile))
        {
            return new CampaignBuild(null, [], await File.ReadAllTextAsync(reasonFile, cancellationToken));
        }

        string? resident = CacheFolder.Of(variable);
        CompilerOutput output = ManagedRuntime.IsPresent && resident is null
            ? BuiltInCompiler.CompileProgram(sources, cancellationToken)
            : await CompilerProcess.CompileAsync(sources, resident, time, cancellationToken);
        if (output.Image is { } image)
        {
            await cache.StoreAsync(assembly, image);
            return new CampaignBuild(assembly, output.Messages);
        }

        if (output.SdkReason is { } reason)
        {
            await cache.StoreAsync(reasonFile, Encoding.UTF8.GetBytes(reason));
        }

        return new CampaignBuild(null, output.Messages, output.SdkReason);
    }

    // Returns why a directive needs the .NET SDK; null if each just names a C# file.
    private static string? AddIncludes(List<CSharpSource> sources)
    {
        string? missing = null;
        for (int next = 0; next < sources.Count; next++)
        {
            foreach (string directive in sources[next].Directives())
            {
                if (directive.Split([' ', '\t'], 2, StringSplitOptions.TrimEntries) is not ["#:include", var name]
                    || !name.EndsWith(".cs", StringComparison.Ordinal) || name.Any(MSBuildSyntax.Contains))
                {
                    return $"it has the directive '{Printable.Of(directive, 120)}'";
                }

                string path = Path.GetFullPath(name, Path.GetDirectoryName(sources[next].Path)!);
                if (!File.Exists(path))
                {
                    missing ??= $"'{sources[next].Path}' includes '{Printable.Of(path, 400)}', which does not exist. "
                        + "Write the path relative to the file that includes it.";
                }
                else if (!sources.Exists(source => source.Path == path))
                {
                    sources.Add(new CSharpSource(path, File.ReadAllBytes(path)));
                }
            }
        }

        return missing is null ? null : throw new FormatException(missing);
    }
}
