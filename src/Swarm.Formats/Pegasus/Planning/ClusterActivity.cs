using System.Text;
using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>
/// One activity that runs several jobs in turn. Each job keeps an activity that receives its outputs, so that its
/// readers, metadata and stage-out stay the same.
/// </summary>
/// <param name="name">The cluster's name.</param>
/// <param name="jobs">The jobs' activities, each after those that it depends on.</param>
/// <param name="sharesFolder">Whether they run in one folder with the inputs of all, or each in a new one.</param>
internal sealed class ClusterActivity(string name, IReadOnlyList<ActivitySpec> jobs, bool sharesFolder)
{
    /// <summary>The script is one argument, which Linux limits to 128 KiB.</summary>
    internal const int MaxScriptBytes = 100_000;

    private const string Functions = """
        fail() { echo "the job $job $1" >&2; exit "${2:-1}"; }
        begin() { job=$1; [ ! -e job ] || chmod -R u+w job; rm -rf job && mkdir job || exit; }
        folder() { mkdir -p "job/${1%/*}" || exit; }
        put() { [ -e "$1" ] || return 0; folder "$2"; cp -RLp "$1" "job/$2" && chmod -R u+w "job/$2" || exit; }
        take() { [ ! -e "job/$1" ] || cp -RL "job/$1" "$2" || exit; }
        need() { [ -e "job/$1" ] || fail "did not create $1"; take "$@"; }
        """;

    private readonly Dictionary<string, int> _indexes =
        jobs.Index().ToDictionary(job => job.Item.Name, job => job.Index);

    private readonly OrderedDictionary<(DataRef, bool), ActivityInput> _inputs = [];

    /// <summary>The options that the jobs of a cluster have in common.</summary>
    internal static IEnumerable<KeyValuePair<string, string>> OptionsOf(ActivitySpec job) =>
        job.Options.Where(option => option.Key != Sdk.Campaign.ShellOption);

    /// <summary>About how much a job adds to the script.</summary>
    internal static long ScriptBytesOf(ActivitySpec job, bool sharesFolder)
    {
        ClusterActivity alone = new("", [job], sharesFolder);
        IEnumerable<string> sharing = sharesFolder ? FilesOf(job).Select(one => alone.Put(one) + Remove(one)) : [];
        return alone.LinesOf(0).Concat(sharing).Sum(line => Encoding.UTF8.GetByteCount(line) + 8L);
    }

    /// <summary>The cluster's activity.</summary>
    internal ActivitySpec Build(TimeSpan? timeLimit)
    {
        ActivitySpec first = jobs[0];
        string script = string.Join('\n', Enumerable.Range(0, jobs.Count).SelectMany(LinesOf).Prepend(Functions));
        (DataRef Ref, bool IsOptional)[] outputs =
        [
            .. jobs.SelectMany((job, index) => job.Outputs.Select((output, number) =>
                ((DataRef)new DataRef.Relative(OutputName(index, number)), job.OptionalOutputs.Contains(output)))),
        ];
        return new ActivitySpec
        {
            Name = name,
            Plugin = first.Plugin,
            Arguments = [script],
            Environment = PegasusTerms.SiteOf(first),
            Options = OptionsOf(first).Append(new(Sdk.Campaign.ShellOption, "/bin/sh")).ToDictionary(),
            Inputs = [.. _inputs.Values, .. first.Inputs.Where(input => input.Ref == CommonOptions.ImageOf(first))],
            Outputs = [.. outputs.Select(output => output.Ref)],
            OptionalOutputs = [.. outputs.Where(output => output.IsOptional).Select(output => output.Ref)],
            After = [.. jobs.SelectMany(job => job.After).Except(_indexes.Keys)],
            Placement = first.Placement,
            Resources = jobs.MaxBy(job => job.Resources.MemoryBytes)!.Resources with
            {
                MilliCores = jobs.Max(job => job.Resources.MilliCores),
                Gpus = jobs.Max(job => job.Resources.Gpus),
            },
            Retries = jobs.Max(job => job.Retries),
            Priority = jobs.Max(job => job.Priority),
            Limits = first.Limits,
            TimeLimit = timeLimit,
            IsIntermediate = true,
        };
    }

    /// <summary>The activity that stands for a job.</summary>
    internal ActivitySpec Receiver(int index)
    {
        ActivitySpec job = jobs[index];
        IEnumerable<ActivityInput> files = job.Outputs.Select(
            (output, number) => new ActivityInput(new DataRef.Output(name, OutputName(index, number)), PathOf(output)));
        return JobPlanner.Forwarder(job.Name, files) with
        {
            After = job.Outputs.Count == 0 ? [name] : [],
            Outputs = job.Outputs,
            OptionalOutputs = job.OptionalOutputs,
            OutputMetadata = job.OutputMetadata,
            Metadata = job.Metadata,
            IsIntermediate = job.IsIntermediate,
        };
    }

    private static string OutputName(int job, int output) => $"out-{job}-{output}";

    private static string PathOf(DataRef output) =>
        output is DataRef.Folder folder ? folder.Path : ((DataRef.Relative)output).Path;

    private static string CommandOf(ActivitySpec job)
    {
        string[] shell = job.Options.TryGetValue(Sdk.Campaign.ShellOption, out string? named) ? [named, "-c"] : [];
        IEnumerable<string> variables = job.Environment.OrderBy(one => one.Key, StringComparer.Ordinal)
            .Where(one => !(EnvironmentOptions.HasContainer(job) && ResolvedProgram.IsImageVariable(one.Key)))
            .Select(one => $"{one.Key}={one.Value}");
        string errors = job.StandardError is not null && job.StandardError == job.StandardOutput
            ? " 2>&1" : Redirect("2>", job.StandardError);
        return ShellWords.Join(["env", "--", .. variables, .. shell, .. job.Arguments])
            + Redirect("<", job.StandardInput) + Redirect(">", job.StandardOutput) + errors;

        static string Redirect(string sign, string? file) => file is null ? "" : $" {sign}{JobCommand.Quote(file)}";
    }

    private static IEnumerable<ActivityInput> FilesOf(ActivitySpec job)
    {
        DataRef? image = CommonOptions.ImageOf(job);
        return job.Inputs.Where(input => input.Ref != image);
    }

    private static string LogicalNameOf(ActivityInput input) =>
        input.Name.StartsWith(JobCommand.OriginalPrefix, StringComparison.Ordinal)
            ? input.Name[JobCommand.OriginalPrefix.Length..] : input.Name;

    private static string Remove(ActivityInput input)
    {
        string[] paths = ["job/" + input.Name, "job/" + LogicalNameOf(input)];
        return $"rm -rf {string.Join(' ', paths.Distinct().Select(ShellWords.Quote))} || exit";
    }

    private string Put(ActivityInput input) =>
        $"put {ShellWords.Quote(SourceOf(input))} {JobCommand.Quote(input.Name)}";

    private IEnumerable<string> Preparation(int index)
    {
        string job = ShellWords.Quote(jobs[index].Name);
        ActivityInput[] own = [.. FilesOf(jobs[index])];
        if (sharesFolder && index > 0)
        {
            // An earlier job may have changed a file, or had another version of it.
            return [$"job={job}", .. own.Select(Remove), .. own.Select(Put)];
        }

        IEnumerable<ActivityInput> others = !sharesFolder ? [] : jobs.SelectMany(FilesOf)
            .Where(input => input.Ref is not DataRef.Output made || !_indexes.ContainsKey(made.Activity))
            .ExceptBy(own.Select(LogicalNameOf), LogicalNameOf)
            .Select(input => input with { Name = LogicalNameOf(input) });
        return [$"begin {job}", .. own.Concat(others).Select(Put)];
    }

    private IEnumerable<string> LinesOf(int index)
    {
        // In a shared folder, an empty folder may be the work of an earlier job.
        ActivitySpec? bare = sharesFolder ? JobCommand.WithoutFolderRemoval(jobs[index]) : null;
        ActivitySpec job = bare ?? jobs[index];
        IEnumerable<string> written = bare is null ? job.Outputs.Select(PathOf)
            : FilesOf(job).Where(input => LogicalNameOf(input) != input.Name).Select(LogicalNameOf);
        return
        [
            .. Preparation(index),
            .. written.Concat([job.StandardOutput, job.StandardError]).OfType<string>()
                .Where(path => path.Contains('/')).Select(path => $"folder {JobCommand.Quote(path)}"),
            $"(cd job && exec {CommandOf(job)}) || fail failed $?",
            .. job.Outputs.Select((output, number) => (job.OptionalOutputs.Contains(output) ? "take" : "need")
                + $" {JobCommand.Quote(PathOf(output))} {OutputName(index, number)}"),
        ];
    }

    // A file is an output of an earlier job of the cluster, or is staged once for all of them.
    private string SourceOf(ActivityInput input)
    {
        if (input.Ref is DataRef.Output made && _indexes.TryGetValue(made.Activity, out int writer))
        {
            string declared = made.Path.Split('/')[0];
            int number = jobs[writer].Outputs.Index().First(output => output.Item.BaseName == declared).Index;
            return OutputName(writer, number) + made.Path[declared.Length..];
        }

        _inputs.TryAdd((input.Ref, input.Executable), input with { Name = $"in-{_inputs.Count}", IsWritable = false });
        return _inputs[(input.Ref, input.Executable)].Name;
    }
}
