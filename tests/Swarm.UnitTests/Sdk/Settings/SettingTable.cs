using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Sheets;

namespace Swarm.UnitTests.Sdk.Settings;

/// <summary>What becomes of each setting of an activity in each place.</summary>
internal static class SettingTable
{
    private static readonly TimeSpan s_hour = TimeSpan.FromHours(1);

    /// <summary>The cells are in the order of <see cref="Place"/>.</summary>
    internal static IReadOnlyList<Setting> Rows { get; } =
    [
        new("+R++++++++++", "Reads/1", (it, other) => it.Reads(other.Output["x"]), spec => InputOf(spec) is not null),
        new("+R++++++++++", "As/1", (it, other) => it.Reads(other.Output["y"].As("x")),
            spec => InputOf(spec) is not null),
        new("+R++++++++++", "ReadOnly/0", (it, other) => it.Reads(other.Output["x"].ReadOnly()),
            spec => InputOf(spec) is { IsReadOnly: true }),
        new("+R++++++++++", "Writable/0", (it, other) => it.Reads(other.Output["x"].Writable()),
            spec => InputOf(spec) is { IsWritable: true }),
        new("+RR+++++++++", "IfCompleted/0", (it, other) => it.Reads(other.Output["x"].IfCompleted()),
            spec => InputOf(spec) is { IsIfCompleted: true }),
        new("+R++++++++++", "Writes/1", (it, _) => it.Writes("z"),
            spec => spec.Outputs.Any(one => one.BaseName == "z")),
        new("+R+++++++h++", "Writes/1 a result", (it, _) => it.Writes(StepFile.Result("r/z")),
            spec => spec.Results is [{ Output: "z", Path: "r/z" }]),
        new("+R++++++++++", "MayWrite/1", (it, _) => it.MayWrite("z"), spec => spec.OptionalOutputs.Count == 1),
        new("+R++++++++++", "WritesMatching/2", (it, _) => it.WritesMatching("*.z"),
            spec => spec.OutputPatterns is [{ Glob: "*.z" }]),
        new("++++++++++++", "WorksIn/1", (it, _) => it.WorksIn("@agentdir/w"),
            spec => spec.WorkingDirectory is DataRef.Folder { Path: "w" }),
        new("++++++++++++", "LeavesIn/1", (it, _) => it.LeavesIn("o"),
            spec => spec.OutputDirectory is DataRef.Relative { Path: "o" }),
        new("+++++++++h++", "Intermediate/0", (it, _) => it.Intermediate(), spec => spec.IsIntermediate),
        new("+++++++++h++", "InStep/1", (it, _) => it.InStep("z"), spec => spec.Step == "z"),
        new("+R+++++++h++", "Saves/2", (it, _) => it.Saves("out", "r/z"), spec => spec.Results is [{ Path: "r/z" }]),
        new("+++++++++h++", "SavesIn/1", (it, _) => it.SavesIn("z"), spec => spec.Results is [{ Path: "z" }]),
        new("+++++++++R++", "Copies/1", (it, _) => it.Copies(2), spec => spec.Copies == 2),
        new("+w++w++++h++", "Repeatable/0", (it, _) => it.Repeatable(), spec => spec.IsRepeatable),
        new("R+RRRRRRRRRR", "InOrder/0", (it, _) => it.InOrder(), spec => spec.Arguments.Contains(Expansion.InOrder)),
        new("R+RRRRRRRRRR", "Survivors/0", (it, _) => it.Survivors(),
            spec => spec.Expansion?.Body?.Results is [{ IsIfCompleted: true }]),
        new("R+RRRRRRRRRR", "Keyed/0", (it, _) => it.Keyed(), spec => spec.Expansion?.KeyColumn == Expansion.WholeLine),
        new("R+RRRRRRRRRR", "KeyedBy/1", (it, _) => it.KeyedBy(1), spec => spec.Expansion?.KeyColumn == 1),

        new("+R++++++++++", "Stdin/1", (it, other) => it.Stdin(other.Output["x"]), spec => spec.StandardInput == "x"),
        new("+R+R+++R++++", "Stdout/1", (it, _) => it.Stdout("z"), spec => spec.StandardOutput == "z"),
        new("+R+R+++R++++", "Stderr/1", (it, _) => it.Stderr("z"), spec => spec.StandardError == "z"),
        new("+R+R+++R++++", "Stdout/1 of a step", (it, _) => it.Stdout(StepFile.Out("z")),
            spec => spec.StandardOutput == "z"),
        new("+R+R+++R++++", "Stderr/1 of a step", (it, _) => it.Stderr(StepFile.Log("z")),
            spec => spec.StandardError == "z" && spec.Environment.GetValueOrDefault(StepLogs.Variable) == "z"),
        new("+R+++++R++++", "FailsOn/1", (it, _) => it.FailsOn("z"), spec => spec.FailurePatterns is ["z"]),
        Variable("+R++++++++++", "", "A", "b"),
        Variable("+R++++++w+++", " that an image defines", "PATH", "/opt"),
        Variable("+R++++ww++++", " that is no shell name", "a.b", "c"),
        Variable("+R++++RR++++", " that a job script uses", "swarm_marks", "c"),
        Variable("+R++++++R+++", " of several lines", "A", "b\nc"),

        new("+R++++++++++", "Needs/3", (it, _) => it.Needs(2, "1 GiB", 1),
            spec => spec.Resources == new Resources(2000, 1 << 30, 1)),
        new("+R++++++++++", "Within/1", (it, _) => it.Within(s_hour), spec => spec.TimeLimit == s_hour),
        new("+R+++++++R++", "AutoSize/2", (it, _) => it.Needs(memory: "1 GiB").Within(s_hour).AutoSize(),
            spec => spec.Automatic == AutomaticLimits.Both),
        new("RRRRRRRRRRRR", "AutoSize/2 without a ceiling", (it, _) => it.AutoSize(),
            spec => spec.Automatic != AutomaticLimits.None),
        new("++++++++++++", "Takes/1", (it, _) => it.Takes(2 * s_hour), spec => spec.ExpectedTime == 2 * s_hour),
        new("+R++++++++++", "Lease/1", (it, _) => it.Lease(s_hour), spec => spec.Lease == s_hour),
        new("+R++++++++++", "WaitsUpTo/1", (it, _) => it.WaitsUpTo(s_hour), spec => spec.WaitLimit == s_hour),
        new("+++++++++h++", "After/1", (it, other) => it.After(other), spec => spec.After.Contains("other")),
        new("+++++++++h++", "Priority/1", (it, _) => it.Priority(3), spec => spec.Priority == 3),
        new("+R+++++++h++", "Limit/2", (it, _) => it.Limit("z", 1), spec => spec.Limits is [{ Name: "z", Max: 1 }]),
        new("++++++++++++", "On/1", (it, _) => it.On(it.Draft.Place is { } site ? $"{site}/tag:gpu" : "tag:gpu"),
            spec => spec.Placement.Tag == "gpu"),
        new("+++++++++RR+", "StayAtSite/0", (it, _) => it.StayAtSite(), spec => spec.StaysAtSite),
        new("+++++++++h++", "ReleaseFromSite/0", (it, _) => it.ReleaseFromSite(), spec => spec.ReleasesOutputs),
        new("+RR++++++R++", "AsHook/2", (it, _) => it.AsHook(HookEvent.Failure),
            spec => spec.Hook?.On == HookEvent.Failure),

        new("+R+++++++R++", "Uses/1", (it, _) => it.Uses("z"), spec => spec.Instrument is { Name: "z" }),
        new("+R++R++++R++", "AtMostOnce/0", (it, _) => it.AtMostOnce(), spec => spec.StartsOnce),
        new("+R+++++++h++", "Retry/1", (it, _) => it.Retry(2), spec => spec.Retries == 2),
        new("+R+++++++h++", "Retry/1 of a map", (it, _) => it.By("map").ForEach(2).Retry(2), spec => spec.Retries == 2),
        new("+R+++++++h++", "Retry/4 with a delay", (it, _) => it.Retry(2, backoff: s_hour),
            spec => spec.RetryPolicy?.Delay == s_hour),
        new("+R+++++++h++", "Retry/4 with more time", (it, _) => it.Within(s_hour).Retry(2, timeFactor: 2),
            spec => spec.RetryPolicy?.TimePercent == 200),
        new("+R+++++++h++", "Retry/4 with more memory", (it, _) => it.Needs(memory: "1 GiB").Retry(2, memoryFactor: 2),
            spec => spec.RetryPolicy?.MemoryPercent == 200),
        new("+w++++++++++", "Checkpoint/1", (it, _) => it.Checkpoint("z"), spec => spec.Checkpoint?.Paths is ["z"]),
        new("+R++++++++++", "Checkpoint/1 across time limits", (it, _) => it.Checkpoint("z").Within(s_hour).Retry(2),
            spec => spec.Checkpoint?.Paths is ["z"]),
        new("+w++++++++++", "CheckpointEvery/2", (it, _) => it.Checkpoint("z").CheckpointEvery(s_hour),
            spec => spec.Checkpoint?.Interval == s_hour),
        new("+w++++ww++++", "CheckpointEvery/2 with grace",
            (it, _) => it.Checkpoint("z").CheckpointEvery(s_hour, s_hour),
            spec => spec.Checkpoint?.Grace == s_hour),

        new("+R++++++++++", "By/1", (it, _) => it.By("lsf"), spec => spec.Plugin == "lsf"),
        Option("RRRRRRRRRRRR", "unknown"),
        Option("RRRRRR++RRRR", "partition"),
        Option("+R++++++w+++", CommonOptions.Sandbox),
        new("+R++++++++++", "With/2 container",
            (it, other) => it.Reads(other.Output["x"]).With(CommonOptions.Container, $"{other.Output["x"]}"),
            spec => InputOf(spec) is { } image && CommonOptions.ImageOf(spec) == image.Ref),
        new("RRRRRRRRRRRR", "With/2 container that is no input", (it, _) => it.With(CommonOptions.Container, "z"),
            spec => spec.Options.GetValueOrDefault(CommonOptions.Container) == "z"),
        new("+R++++++R+R+", "Conda/1", (it, _) => it.Conda("bwa", "numpy >= 1.2, < 2"),
            spec => spec.Options.GetValueOrDefault(EnvironmentOptions.CondaPackages) == "bwa numpy>=1.2,<2"),
        new("+R++++++R+R+", "Modules/1", (it, _) => it.Modules("gcc", "bwa/0.7"),
            spec => spec.Options.GetValueOrDefault(EnvironmentOptions.Modules) == "gcc bwa/0.7"),
        new("+R++++++R+R+", "With/2 module", (it, _) => it.With("module", "gcc,bwa/0.7"),
            spec => spec.Options.GetValueOrDefault(EnvironmentOptions.Modules) == "gcc bwa/0.7"),
        new("+R++++++++++", "Container/1", (it, other) => it.Container($"{other.Output["x"]}"),
            spec => InputOf(spec) is { } image && CommonOptions.ImageOf(spec) == image.Ref),
        new("+R++++++++++", "Container/1 in a registry", (it, _) => it.Container("docker://example.org/z:1"),
            spec => spec.Options.GetValueOrDefault(EnvironmentOptions.Image) == "docker://example.org/z:1"),
        new("+R++++++++R+", "Secret/2", (it, _) => it.Secret("a-b").Secret("c", "D"),
            spec => EnvironmentOptions.SecretsOf(spec).SequenceEqual([("A_B", "a-b"), ("D", "c")])),
        new("RRR+RR++RRRR", "ForEach/1 count", (it, _) => it.ForEach(5),
            spec => spec.Options.GetValueOrDefault("count") == "5"),
        new("RRR+RR++RRRR", "ForEach/2", (it, _) => it.ForEach("z", [1, 2]), spec => spec.Options.ContainsKey("each")),
        new("RRR+RR++RRRR", "ForEach/1 sheet", (it, _) => it.ForEach(Sheet()),
            spec => spec.Options.ContainsKey("each")),

        new("++++++++++++", "Metadata/2", (it, _) => it.Metadata("z", "1"), spec => spec.Metadata.ContainsKey("z")),
        new("+R++++++++++", "OutputMetadata/3", (it, _) => it.OutputMetadata("out", "z", "1"),
            spec => spec.OutputMetadata is [{ Path: "out" }]),
    ];

    /// <summary>
    /// The tests that run a setting where a plugin or container has code of its own for it, so that its arrival in the
    /// spec is not enough.
    /// </summary>
    internal static IReadOnlyList<(string Setting, Place Place, string Test)> Runs { get; } =
    [
        ("Stdin/1", Place.Map, "A_map_fails_the_elements_that_match_and_refuses_one_output_file_for_all"),
        ("FailsOn/1", Place.Map, "A_map_fails_the_elements_that_match_and_refuses_one_output_file_for_all"),
        ("Retry/1", Place.Map, "A_retried_map_keeps_earlier_outputs_in_every_output_folder"),
        ("Stdin/1", Place.Job, "Streams_go_to_files_without_the_cap_of_logs"),
        ("Stdout/1", Place.Job, "Streams_go_to_files_without_the_cap_of_logs"),
        ("Stderr/1", Place.Job, "Streams_go_to_files_without_the_cap_of_logs"),
        ("FailsOn/1", Place.Job, "A_matching_line_fails_a_program_that_exits_with_0"),
        ("Needs/3", Place.Job, "A_job_gets_its_requested_resources_and_is_charged_to_its_account"),
        ("Within/1", Place.Job, "Time_and_memory_limit_kills_get_their_own_error_codes"),
        ("Checkpoint/1 across time limits", Place.Site,
            "A_retry_at_another_site_has_its_number_its_checkpoint_and_more_time"),
        ("CheckpointEvery/2", Place.Site,
            "Work_that_is_taken_back_continues_at_home_from_its_last_periodic_checkpoint"),
        ("With/2 partition", Place.Job, "Site_specific_options_reach_Slurm_unchanged"),
        ("Checkpoint/1", Place.Job, "A_lost_job_continues_from_its_checkpoint_and_is_submitted_with_its_raised_limits"),
        ("Retry/4 with more memory", Place.Job,
            "A_lost_job_continues_from_its_checkpoint_and_is_submitted_with_its_raised_limits"),
        ("With/2 container", Place.Job, "A_job_runs_in_its_podman_container_and_leaves_none_behind"),
        ("With/2 sandbox", Place.JobArray, "Each_element_is_in_a_sandbox_of_its_own"),
        ("ForEach/2", Place.JobArray, "A_map_runs_as_an_array_with_its_values_unchanged"),
        ("Retry/1", Place.JobArray, "Elements_share_one_submission_and_a_retry_runs_only_the_failed_one"),
        ("Env/2", Place.Container, "Variables_are_passed_in_an_owner_only_file_and_not_as_arguments"),
        ("Needs/3", Place.Container, "A_podman_container_has_its_image_workspace_and_limits_and_leaves_nothing"),
        ("ReadOnly/0", Place.Container, "Apptainer_gets_read_only_mounts_and_the_standard_streams"),
        ("Stdin/1", Place.Container, "Apptainer_gets_read_only_mounts_and_the_standard_streams"),
    ];

    internal static Setting Named(string name) => Rows.Single(row => row.Name == name);

    private static ActivityInput? InputOf(ActivitySpec spec) => spec.Inputs.FirstOrDefault(input => input.Name == "x");

    private static Setting Variable(string cells, string kind, string name, string value) => new(
        cells, $"Env/2{kind}", (it, _) => it.Env(name, value),
        spec => spec.Environment.GetValueOrDefault(name) == value);

    private static Setting Option(string cells, string name) =>
        new(cells, $"With/2 {name}", (it, _) => it.With(name, "z"), spec => spec.Options.ContainsKey(name));

    private static SampleSheet Sheet()
    {
        string path = Path.GetTempFileName();
        try
        {
            File.WriteAllText(path, "sample,lane\na,1\n");
            return SheetReader.Read(path, "samples.csv");
        }
        finally
        {
            File.Delete(path);
        }
    }
}
