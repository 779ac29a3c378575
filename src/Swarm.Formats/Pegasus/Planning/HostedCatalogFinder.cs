using System.Globalization;
using Swarm.Formats.Pegasus.Definitions;
using Swarm.Formats.Yaml;
using Swarm.Model;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>Finds the hosted site catalog of a workflow, and keeps a recent copy in the planner's folder.</summary>
/// <param name="context">The import.</param>
/// <param name="folder">The workflow's folder.</param>
/// <param name="properties">The properties in effect.</param>
internal sealed class HostedCatalogFinder(
    ImportContext context, string folder, IReadOnlyDictionary<string, Property> properties)
{
    private const string RepositoryKey = "pegasus.catalog.site.repo";
    private const string FileKey = RepositoryKey + ".file";
    private const string IntervalKey = RepositoryKey + ".interval";
    private const string DefaultRepository = "https://raw.githubusercontent.com/pegasushub/pegasus-site-catalogs";
    private const long DefaultIntervalSeconds = 24 * 60 * 60;

    // A repository has a branch for each release series of Pegasus.
    private const string CatalogFolder = "5.1/conf";

    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(30);

    private Diagnostics Diagnostics => context.Diagnostics;

    /// <summary>Whether a property is one of those that it reads.</summary>
    internal static bool Reads(string key) => key is RepositoryKey or FileKey or IntervalKey;

    /// <summary>The catalog that the properties name, or else that of the enclosing workflow; null for none.</summary>
    internal HostedCatalog? Find(HostedCatalog? outer)
    {
        if (properties.GetValueOrDefault(FileKey) is not { Value.Length: > 0 } named || named.Value == outer?.Name)
        {
            return outer;
        }

        if (!context.Options.FollowsPlanner)
        {
            Diagnostics.Warn(named.At, "without --as-pegasus, the hosted site catalog is ignored");
            return null;
        }

        if (context.IsGenerated)
        {
            return Refuse(
                named, "is not available to the agent that imports this sub-workflow",
                "name it in the properties of the outer workflow");
        }

        return named.Value.Contains('/') || WorkflowReader.Normalize(named.Value) is null
            ? Refuse(named, "is not a file name", $"write only its name, and the repository as {RepositoryKey}")
            : Load(named);
    }

    // Another planner may be reading the copy, and the user may have edited it.
    private void Store(string copy, string text)
    {
        string partial = $"{copy}.{Guid.NewGuid():N}";
        try
        {
            File.WriteAllText(partial, text);
            if (File.Exists(copy) && File.ReadAllText(copy) != text)
            {
                File.Copy(copy, copy + ".old", overwrite: true);
                Diagnostics.Caution(
                    properties[FileKey].At,
                    "the hosted site catalog has replaced a copy that differs, which is now "
                    + $"{Diagnostics.Quote(Path.GetFileName(copy) + ".old")}; put your own changes into sites.yml");
            }

            File.Move(partial, copy, overwrite: true);
        }
        finally
        {
            File.Delete(partial);
        }
    }

    private HostedCatalog? Load(Property named)
    {
        string copy = Path.Combine(context.Options.CurrentFolder ?? folder, named.Value);
        string repository = properties.GetValueOrDefault(RepositoryKey)?.Value ?? DefaultRepository;
        string url = $"{repository.TrimEnd('/')}/{CatalogFolder}/{Uri.EscapeDataString(named.Value)}";
        if (!IsRecent(copy) && Refresh(copy, url) is { } problem)
        {
            string what = $"cannot be copied from {Diagnostics.Quote(url)}: {problem}";
            if (!File.Exists(copy))
            {
                // Without the catalog, the jobs of a batch site would run on the submitting machine.
                return Refuse(named, what, $"correct or remove {FileKey}, or put the file into the current folder");
            }

            Diagnostics.Caution(named.At, $"the hosted site catalog {what}; the earlier copy is used");
        }

        return new HostedCatalog(named.Value, context.Loader.ReadCatalog(copy));
    }

    private bool IsRecent(string copy)
    {
        long seconds = DefaultIntervalSeconds;
        if (properties.GetValueOrDefault(IntervalKey) is { } interval
            && !long.TryParse(interval.Value, NumberStyles.None, CultureInfo.InvariantCulture, out seconds))
        {
            Diagnostics.Error(
                interval.At, $"'{IntervalKey}' is {Diagnostics.Quote(interval.Value)}", "write a number of seconds");
        }

        // A file server's clock may be ahead.
        return File.Exists(copy)
            && (TimeProvider.System.GetUtcNow() - File.GetLastWriteTimeUtc(copy)).Duration().TotalSeconds < seconds;
    }

    // Returns why the copy was not replaced, or null.
    private string? Refresh(string copy, string url)
    {
        try
        {
            string text = CatalogDownload.Read(url, s_timeout, context.Cancellation);

            // The login page of a proxy must not replace a good copy.
            SourceFile trial = new(copy, "", new Diagnostics());
            YamlReader reader = new(trial, new Variables(_ => "x", trial.Diagnostics), context.Cancellation);
            if (reader.Read(text)?.Has("sites") != true)
            {
                return "it is not a site catalog"
                    + (trial.Diagnostics.HasErrors ? $" ({trial.Diagnostics.ToException().Problems[0].What})" : "");
            }

            Store(copy, text);
            return null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return Printable.Of(failure.Message.TrimEnd('.'), 300);
        }
    }

    private HostedCatalog? Refuse(Property named, string what, string remedy)
    {
        Diagnostics.Error(named.At, $"the hosted site catalog {Diagnostics.Quote(named.Value)} {what}", remedy);
        context.Loader.HasFailed = true;
        return null;
    }
}
