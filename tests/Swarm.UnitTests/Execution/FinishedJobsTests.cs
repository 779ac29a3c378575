using System.Text;
using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Core.Messages;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Execution;

/// <summary>Which files of a failed Snakemake project its next attempt gets.</summary>
public sealed class FinishedJobsTests : IDisposable
{
    private const string Finished = "metadata";
    private const string Begun = "incomplete";

    private readonly string _root = Directory.CreateTempSubdirectory("swarm-jobs-").FullName;
    private readonly Workspace _earlier;
    private readonly Workspace _next;
    private string[] _inputs = [];

    public FinishedJobsTests()
    {
        ActivitySpec spec = new()
        {
            Name = "flow",
            Plugin = EngineProjects.Snakemake,
            Options = new Dictionary<string, string> { [EngineProjects.Option] = "yes" },
        };
        CampaignGraph graph = CampaignGraph.Create(CampaignId.New(), "c", [spec], []);
        RunOrder order = new(new ActivityId(graph.Id, 0), Attempt.First, graph, new Dictionary<int, ProducedOutput>());
        _earlier = new Workspace(new AgentFolders(_root), order);
        _next = new Workspace(new AgentFolders(_root), order with { Attempt = new Attempt(2) });
    }

    public void Dispose() => FolderRemoval.Remove(_root);

    [Fact]
    public void Only_a_record_of_this_run_without_a_mark_proves_that_an_output_is_finished()
    {
        string longName = string.Join('/', Enumerable.Repeat("folder", 40)) + "/x";
        Stage("Snakefile", "outdated", RecordOf(Finished, "outdated"));
        File.Delete(_earlier.PathOf(RecordOf(Finished, "outdated")));
        File.WriteAllText(_earlier.PathOf(EngineProjects.SummaryFile), "done\t-\noutdated\t-\nwritten on\t-\n");
        Write("done", "done.log", "outdated", "half", "halves/a", longName, "absolute", "written on");
        Put(_earlier, RecordOf(Finished, "done"), """{ "log": ["done.log"] }""");
        Write(RecordOf(Finished, "half"), ".snakemake/locks/0.output.lock");
        File.SetLastWriteTimeUtc(_earlier.PathOf(EngineProjects.SummaryFile), DateTime.UnixEpoch);
        Write(RecordOf(Begun, "half"), RecordOf(Begun, "halves"), RecordOf(Begun, longName));
        Write(RecordOf(Begun, "/scratch/worker/view/flow/absolute"), RecordOf(Begun, "/scratch/outside"));

        Move();

        string[] made = [EngineProjects.SummaryFile, "done", "done.log", RecordOf(Finished, "done")];
        Assert.Equal(
            _inputs.Concat(made).Append(RecordOf(Begun, "/scratch/outside")).Order(), FilesOfNext().Order());
        Assert.Equal("staged", File.ReadAllText(_next.PathOf("outdated")));
    }

    [Fact]
    public void A_finished_output_replaces_the_users_version_whole_and_is_newer_than_the_inputs()
    {
        Stage("data", "sub/index/stale", $"sub/{RecordOf(Begun, "index")}");
        Directory.Delete(_earlier.PathOf("sub"), recursive: true);
        Write("sub/index/part", "sub/later", $"sub/{RecordOf(Finished, "index")}");
        File.SetLastWriteTimeUtc(_earlier.PathOf("sub/index/part"), DateTime.UnixEpoch.AddYears(30));
        File.SetLastWriteTimeUtc(_earlier.PathOf("sub/later"), DateTime.UnixEpoch.AddYears(31));
        File.SetUnixFileMode(_earlier.PathOf("sub/index"), UnixFileMode.UserRead | UnixFileMode.UserExecute);

        Move();

        Assert.Equal(
            ["data", $"sub/{RecordOf(Finished, "index")}", "sub/index/part", "sub/later"],
            FilesOfNext().Order(StringComparer.Ordinal));
        Assert.True(TimeOf("data") < TimeOf("sub/index/part") && TimeOf("sub/index/part") < TimeOf("sub/later"));

        DateTime TimeOf(string name) => File.GetLastWriteTimeUtc(_next.PathOf(name));
    }

    [Fact]
    public void An_undeclared_file_that_appeared_after_the_last_finished_job_stays_behind()
    {
        Stage("Snakefile");
        Write("done", "done.index", RecordOf(Finished, "done"));
        long finished = FileCalls.Stat(_earlier.PathOf(RecordOf(Finished, "done")), follow: false)!.Value.WrittenNanos;
        do
        {
            File.Delete(_earlier.PathOf("rows.tmp"));
            Write("rows.tmp");
        }
        while (FileCalls.BirthOf(_earlier.PathOf("rows.tmp")) <= finished);

        Move();

        Assert.Equal(
            [RecordOf(Finished, "done"), "Snakefile", "done", "done.index"],
            FilesOfNext().Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("failed.log 20 30", "failed.log", "beside")]
    [InlineData("failed.log 20 30,early.index 3 4", "failed.log", "beside")]
    [InlineData("failed.log 20 30,whose 12 13", "failed.log whose", "beside before")]
    [InlineData("shared.txt 2 25", "shared.txt", "beside before early")]
    [InlineData("whose 12 13", "", "")]
    public void The_jobs_that_may_have_written_a_file_of_the_failed_job_run_again(
        string files, string dropped, string repeated)
    {
        JobsInDoubt doubt = JobsInDoubt.Find(20, Parse(files), Parse("early 1 5,before 6 15,beside 10 40"));

        Assert.Equal(dropped.Split(' ', StringSplitOptions.RemoveEmptyEntries).Order(), doubt.Files.Order());
        Assert.Equal(repeated.Split(' ', StringSplitOptions.RemoveEmptyEntries).Order(), doubt.Outputs.Order());

        static IEnumerable<JobsInDoubt.Period> Parse(string text) =>
            from one in text.Split(',')
            let words = one.Split(' ')
            select new JobsInDoubt.Period(words[0], long.Parse(words[1], null), long.Parse(words[2], null));
    }

    [Fact]
    public void Links_are_moved_as_links_and_never_followed()
    {
        string outside = Directory.CreateDirectory($"{_root}/outside").FullName;
        File.WriteAllText($"{outside}/secret", "");
        Stage("data");
        File.CreateSymbolicLink(_earlier.PathOf("out"), outside);
        File.CreateSymbolicLink(_earlier.PathOf("inside"), _earlier.PathOf("data"));
        Write(RecordOf(Finished, "out/secret"), RecordOf(Finished, "../../../../../../outside/secret"));

        Move();

        Assert.True(File.Exists($"{outside}/secret"));
        Assert.Equal(outside, new FileInfo(_next.PathOf("out")).LinkTarget);
        Assert.Equal(_next.PathOf("data"), new FileInfo(_next.PathOf("inside")).LinkTarget);

        Directory.Move(_next.WorkingDir, $"{outside}/project");
        Directory.Delete(_earlier.WorkingDir, recursive: true);
        File.CreateSymbolicLink(_earlier.WorkingDir, $"{outside}/project");
        Assert.False(new FinishedJobs(_earlier).AreAny);
    }

    private static string RecordOf(string kind, string output) => $".snakemake/{kind}/" + string.Join(
        '/',
        Convert.ToBase64String(Encoding.UTF8.GetBytes(output)).Replace('+', '-').Replace('/', '_').Chunk(254)
            .Select(part => (part.Length == 254 ? "@" : "") + new string(part)));

    private static void Put(Workspace workspace, string name, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(workspace.PathOf(name))!);
        File.WriteAllText(workspace.PathOf(name), text);
    }

    private void Stage(params string[] inputs)
    {
        _inputs = inputs;
        foreach (Workspace workspace in (Workspace[])[_earlier, _next])
        {
            Array.ForEach(inputs, name => Put(workspace, name, "staged"));
            InputLayout.Record(workspace, [], inputs, DateTimeOffset.UnixEpoch);
        }
    }

    private void Write(params string[] names) => Array.ForEach(names, name => Put(_earlier, name, "made"));

    private void Move() => new FinishedJobs(_earlier).MoveTo(_next, _inputs, _ => false);

    private IEnumerable<string> FilesOfNext() => Directory.GetFiles(_next.WorkingDir, "*", SearchOption.AllDirectories)
        .Select(path => Path.GetRelativePath(_next.WorkingDir, path));
}
