using System.Text;
using Swarm.Formats.Pegasus.Definitions;
using Swarm.Formats.Yaml;
using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>
/// The data configuration <c>sharedfs</c>: the jobs of a workflow run in one folder at each site, where they also see
/// the files that no job lists. Listed files are copied in and out, so that they are verified and kept as usual.
/// </summary>
/// <remarks>
/// Only an activity of its own creates the folder. A job that does not see it therefore fails, instead of running
/// without the unlisted files.
/// </remarks>
internal sealed class SharedFolders(ImportContext context, WorkflowScope scope)
{
    internal const string Key = "pegasus.data.configuration";

    // A recorded checksum tells a new version of a file from one that a job has changed in place. An equal file is
    // never replaced, because its readers on NFS would fail.
    private const string Functions = """
        put() {
          [ -e "$own/$1" ] || return 0
          mkdir -p "${1%/*}" ".pegasus/${1%/*}" || exit
          if [ -d "$own/$1" ]; then [ -e "$1" ] || cp -RL "$own/$1" "$1" || exit; return 0; fi
          sum=$(sha256sum <"$own/$1") || exit
          [ -e "$1" ] && [ "$sum" = "$(cat ".pegasus/$1" 2>/dev/null)" ] && return
          new=$(mktemp .pegasus/XXXXXXXX) && cp -p "$own/$1" "$new" && chmod u+w "$new" || exit
          ln "$new" "$1" 2>/dev/null || cmp -s "$new" "$1" || mv -f "$new" "$1" || exit
          rm -f "$new"; echo "$sum" >".pegasus/$1"
        }
        take() {
          rm -rf "$own/$1"; [ -e "$1" ] || return 0
          mkdir -p "$own/${1%/*}" ".pegasus/${1%/*}" && cp -RL "$1" "$own/$1" || exit
          [ -d "$1" ] || sha256sum <"$own/$1" >".pegasus/$1" || exit
        }
        """;

    private const string Missing = "the workflow's sharedfs folder is not on this machine; map the site to agents that "
        + "share its sharedScratch, or plan again if the folder was removed";

    private readonly OrderedDictionary<string, (ActivitySpec Creator, List<string> Jobs)> _sites = [];

    /// <summary>Whether a job runs in such a folder. It warns if that needs a flag.</summary>
    internal bool AppliesTo(Profiles profiles)
    {
        if (profiles.Has(Key, "sharedfs") && !context.Options.FollowsPlanner)
        {
            context.Diagnostics.Warn(
                profiles.Settings[Key].At,
                "without --as-pegasus, 'sharedfs' jobs have their own working directories, so a file that is not in "
                + "'uses' does not reach the next job");
        }

        return profiles.SharesFileSystem == true && context.Options.FollowsPlanner;
    }

    /// <summary>The site's directory for these folders.</summary>
    internal string ScratchOf(string site) => Path.TrimEndingDirectorySeparator(
        scope.Catalogs.Directories.FirstOrDefault(one => one.Site == site && one.Type == "sharedScratch")?.Path
        ?? context.Options.DefaultScratch!);

    /// <summary>Makes a command run in its site's folder.</summary>
    internal void Enter(JobCommand command, JobLinks links, ResolvedProgram program)
    {
        IEnumerable<string> Read(LinkType link) =>
            links.Reads.Where(read => read.Use.Link == link).Select(read => read.Use.Lfn);
        IEnumerable<string> programs = program.Inputs.Where(input => input.Executable).Select(input => input.Name);
        string[] streams = [.. new[] { links.Job.Stdout, links.Job.Stderr }.OfType<string>()];
        IEnumerable<string> outputs = links.Writes.Where(use => use.Link == LinkType.Output).Select(use => use.Lfn);
        string started = $".pegasus/started-{Digest.Of(Encoding.UTF8.GetBytes(links.Job.Id))}";
        command.RunElsewhere(
            [
                Functions,
                $"cd {ShellWords.Quote(FolderOf(program.Site))} || {{ echo {ShellWords.Quote(Missing)} >&2; exit 1; }}",
                .. Each(outputs, $"[ ! -e {started} ] || rm -rf \"$file\" || exit"),
                $"mkdir -p .pegasus && : >{started} || exit",
                .. Each(Read(LinkType.Input).Concat(programs), "put \"$file\""),
                .. Each(Read(LinkType.InOut), "rm -f \".pegasus/$file\"; put \"$file\""),
                .. Each(Read(LinkType.Checkpoint), "[ -e \"$file\" ] || put \"$file\""),
            ],
            [
                .. Each(links.Writes.Select(use => use.Lfn).Except(streams), "take \"$file\""),
                .. Each(streams, "put \"$file\""),
            ]);
    }

    /// <summary>A job's activity, after the one that creates its folder.</summary>
    internal ActivitySpec AfterCreation(ActivitySpec job, string site, Profiles profiles, Position at)
    {
        if (!_sites.TryGetValue(site, out (ActivitySpec Creator, List<string> Jobs) folder))
        {
            bool isBatchJob = job.Plugin != BatchMapping.Shell && !profiles.Has("pegasus.auxillary.local", "true");
            ActivitySpec creator = new()
            {
                Name = context.Activities.Reserve($"create_dir_{site}{scope.Suffix}", at),
                Plugin = isBatchJob ? job.Plugin : BatchMapping.Shell,
                Arguments = ["mkdir", "-p", FolderOf(site)],
                Options = job.Options.Where(one => isBatchJob && one.Key is "queue" or "account" or "flags")
                    .ToDictionary(),
                Environment = PegasusTerms.SiteOf(job),
                TimeLimit = isBatchJob ? job.TimeLimit : null,
                Placement = job.Placement,
            };
            context.Activities.Specs.Add(creator);
            _sites[site] = folder = (creator, []);
        }

        folder.Jobs.Add(job.Name);
        return job with { After = [.. job.After, folder.Creator.Name] };
    }

    /// <summary>Adds the activities that remove the folders once all their jobs have succeeded.</summary>
    internal void AddCleanup()
    {
        foreach ((string site, (ActivitySpec creator, List<string> jobs)) in context.Options.KeepsScratch ? [] : _sites)
        {
            context.Activities.Specs.Add(creator with
            {
                Name = context.Activities.Reserve($"cleanup_{site}{scope.Suffix}", scope.Workflow.At),
                Arguments = ["/bin/sh", "-c", "chmod -R u+w \"$0\"; rm -rf \"$0\"", FolderOf(site)],
                After = jobs,
            });
        }
    }

    private static string[] Each(IEnumerable<string> files, string action) =>
        string.Join(' ', files.Select(JobCommand.Quote)) is { Length: > 0 } words
            ? [$"for file in {words}; do {action}; done"] : [];

    /// <summary>The workflow's folder at a site.</summary>
    internal string FolderOf(string site)
    {
        Digest run = Digest.Of(Encoding.UTF8.GetBytes($"{context.Options.Run} {scope.Suffix} {site}"));
        return Path.Combine(ScratchOf(site), $"{ActivityList.Fit(scope.Workflow.Name)}-{run.ToString()[..16]}");
    }
}
