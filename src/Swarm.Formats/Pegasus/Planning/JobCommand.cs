using Swarm.Formats.Pegasus.Definitions;
using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>Builds a job's command: its program alone, or a shell script if there is more to do.</summary>
internal sealed class JobCommand(string program, JobArguments arguments)
{
    /// <summary>What precedes the name under which a file is staged that the job will change.</summary>
    internal const string OriginalPrefix = BundledFiles.PrivateFolder + "/inputs/";

    private const string MakeFolders = "mkdir -p ";
    private const string RemoveFolders = "rmdir -p ";

    private static readonly string[] s_folders = ["@agentdir", "@workingdir", "@outputdir"];

    private readonly List<string> _before = [];
    private readonly List<string> _after = [];
    private string _shell = arguments.Shell;
    private string _launcher = "";
    private string _ownFolder = "";

    /// <summary>The texts that the program must print.</summary>
    internal IReadOnlyList<string> SuccessMessages { get; init; } = [];

    private string PrivateFolder => _ownFolder + BundledFiles.PrivateFolder;

    private string CapturedOutput => PrivateFolder + "/stdout";

    private string CapturedError => PrivateFolder + "/stderr";

    /// <summary>Gives the program a writable copy of a file.</summary>
    /// <param name="use">The file.</param>
    /// <returns>The name under which to stage the original, which is read-only.</returns>
    internal string CopyIn(FileUse use)
    {
        string original = OriginalPrefix + use.Lfn;
        string file = Quote(use.Lfn);

        // A restored checkpoint is newer than the original, and an optional original may be missing.
        _before.Add(
            $"if [ ! -e {file} ] && [ -e {Quote(original)} ]; then cp {Quote(original)} {file} && chmod u+w {file} "
            + "|| exit; fi");
        return original;
    }

    /// <summary>Does for files in declared folders what the agent does for declared files.</summary>
    internal void Expect(IReadOnlyList<FileUse> files)
    {
        if (files.Count == 0)
        {
            return;
        }

        _before.Insert(0, $"{MakeFolders}{FoldersOf(files)} || exit");
        IEnumerable<string> required = files.Where(file => !file.IsOptional).Select(file => Quote(file.Lfn));
        _after.Add(
            $"for file in {string.Join(' ', required)}; do "
            + "[ -e \"$file\" ] || { printf 'the job did not create %s\\n' \"$file\" >&2; exit 1; }; done");
    }

    /// <summary>Removes the empty folders that the agent has made for these outputs.</summary>
    internal void RemoveFoldersOf(IEnumerable<FileUse> files)
    {
        if (FoldersOf(files) is { Length: > 0 } folders)
        {
            _before.Add($"{RemoveFolders}{folders} 2>/dev/null");
        }
    }

    /// <summary>Sources a Bash script before the program starts.</summary>
    /// <param name="path">The script.</param>
    /// <param name="job">The job, whose redirected streams the script must not touch.</param>
    internal void Source(string path, Job job)
    {
        _shell = JobArguments.Bash;
        string streams = job.Stderr is null ? ">&2" : job.Stdout is null ? "2>&1" : ">/dev/null 2>&1";
        _before.Add(
            $"job_folder=$PWD; . {ShellWords.Quote(path)} </dev/null {streams} "
            + "|| { echo \"the environment script ended with $?\" >&2; exit 1; }; "
            + "set +eu; cd \"$job_folder\" || exit");
    }

    /// <summary>Runs the program in another folder. The lines find the activity's folder in <c>$own</c>.</summary>
    internal void RunElsewhere(IEnumerable<string> enter, IEnumerable<string> leave)
    {
        _ownFolder = "\"$own\"/";
        _before.AddRange(enter.Prepend("own=$PWD"));
        _after.InsertRange(0, leave.Append("cd \"$own\""));
    }

    /// <summary>Sets a variable that the agent would not pass on.</summary>
    internal void Export(string name, string value) => _before.Add($"export {name}={ShellWords.Quote(value)}");

    /// <summary>Starts the program through another command line, such as <c>srun</c>.</summary>
    internal void LaunchWith(string launcher) => _launcher = launcher + " ";

    /// <summary>The activity with this command. It must have its inputs and options.</summary>
    internal ActivitySpec ApplyTo(ActivitySpec activity)
    {
        if (_before.Count + _after.Count + _launcher.Length == 0 && SuccessMessages.Count == 0
            && arguments.Words is { } words && !WouldBeExpanded(activity, words))
        {
            return activity with { Arguments = [program, .. words] };
        }

        return activity with
        {
            Arguments = [string.Join('\n', [.. _before, .. RunLines(), .. _after])],
            Options = new Dictionary<string, string>(activity.Options)
            {
                [Sdk.Campaign.ShellOption] = _shell,
            },
        };
    }

    /// <summary>
    /// The activity without the lines that make the folders of its outputs and remove them again; null if it keeps
    /// those folders.
    /// </summary>
    internal static ActivitySpec? WithoutFolderRemoval(ActivitySpec activity)
    {
        List<string> lines = [.. activity.Arguments[0].Split('\n')];
        int removal = lines.FindIndex(line => line.StartsWith(RemoveFolders, StringComparison.Ordinal));
        if (removal < 0)
        {
            return null;
        }

        lines.RemoveAt(removal);
        int made = removal > 0 && lines[0].StartsWith(MakeFolders, StringComparison.Ordinal) ? 1 : 0;
        return activity with { Arguments = [string.Join('\n', lines[made..])] };
    }

    /// <summary>A path below the current folder, as a word that is no option.</summary>
    internal static string Quote(string path) => ShellWords.Quote("./" + path);

    private static string FoldersOf(IEnumerable<FileUse> files) => string.Join(' ', files
        .Where(file => file.Lfn.Contains('/')).Select(file => Quote(file.Lfn[..file.Lfn.LastIndexOf('/')])).Distinct());

    // Agents replace references in arguments by paths, but not in a shell's command line.
    private static bool WouldBeExpanded(ActivitySpec activity, IReadOnlyList<string> words)
    {
        bool hasUrl = words.Any(argument => argument.Contains("://", StringComparison.Ordinal));
        return activity.Inputs
            .Where(input => input.Ref is DataRef.Relative bundled ? bundled.Path != input.Name : hasUrl)
            .Select(input => input.Ref.ToString()).Concat(s_folders)
            .Any(reference => words.Any(one => one.Contains(reference, StringComparison.OrdinalIgnoreCase)));
    }

    private IEnumerable<string> RunLines()
    {
        string line = $"{_launcher}{ShellWords.Quote(program)} {arguments.Line}";
        if (arguments.Words is not null && SuccessMessages.Count == 0 && _after.Count == 0)
        {
            return ["exec " + line];
        }

        // The shell outlives SIGTERM, so that the program has its grace period.
        string[] run = ["trap : TERM", "{ " + line];
        return SuccessMessages.Count == 0 ? [.. run, "} || exit"] :
        [
            $"mkdir -p {PrivateFolder}",
            .. run,
            $"}} >{CapturedOutput} 2>{CapturedError}",
            $"status=$?; cat {CapturedOutput}; cat {CapturedError} >&2; [ $status = 0 ] || exit $status",
            .. SuccessMessages.Select(message =>
                $"grep -qF -e {ShellWords.Quote(message)} {CapturedOutput} {CapturedError} "
                + "|| { echo 'the job did not print its success message' >&2; exit 1; }"),
        ];
    }
}
