using System.Reflection;
using Swarm.Analysis.Findings;
using Swarm.Model;
using Swarm.UnitTests.Architecture;
using Xunit;

namespace Swarm.UnitTests.Analysis;

/// <summary>A failure's code and message give its rule and its evidence.</summary>
public sealed class FailureClassifierTests
{
    [Theory]
    [InlineData(1, "RuntimeError: CUDA out of memory. Tried to allocate 2.00 GiB", "gpu-out-of-memory")]
    [InlineData(134, "  what():  std::bad_alloc", "out-of-memory")]
    [InlineData(1, "Exception in thread \"main\" java.lang.OutOfMemoryError: Java heap space", "out-of-memory")]
    [InlineData(
        127, "bwa: error while loading shared libraries: libz.so.1: No such file or directory", "missing-library")]
    [InlineData(1, "./tool: /lib/libc.so.6: version `GLIBC_2.38' not found", "missing-library")]
    [InlineData(1, "Error in library(edgeR) : there is no package called ‘edgeR’", "missing-module")]
    [InlineData(125, "Error: reading manifest 9: manifest unknown", "container-image")]
    [InlineData(1, "bash: line 1: echo: write error: No space left on device", "disk-full")]
    [InlineData(1, "License checkout failed.", "license")]
    [InlineData(60, "curl: (60) SSL certificate problem: unable to get local issuer certificate", "tls")]
    [InlineData(22, "curl: (22) The requested URL returned error: 403", "access-denied")]
    [InlineData(6, "curl: (6) Could not resolve host: data.example.org", "network")]
    [InlineData(1, "OSError: [Errno 24] Too many open files: 'x'", "too-many-open-files")]
    [InlineData(1, "touch: cannot touch 'x': Permission denied", "permission-denied")]
    [InlineData(126, "sh: 1: ./run: Permission denied", "not-executable")]
    [InlineData(127, "env: 'bwa': No such file or directory", "command-not-found")]
    [InlineData(3, "sample has no reads", "exit-code")]
    public void A_line_of_output_names_the_cause(int exitCode, string line, string rule)
    {
        Diagnosis found = Reported.Failure(
            ErrorCode.ExitCode, $"exit code {exitCode}; stderr ends:\nstarting\n{line}\nworkspace kept on a: /data/w");

        Assert.Equal((rule, line, $"exit code {exitCode}"), (found.Rule.Id, found.Evidence, found.Status));
    }

    [Fact]
    public void The_cause_is_preferred_to_the_last_symptom()
    {
        Diagnosis found = Reported.Failure(
            ErrorCode.ExitCode,
            "exit code 1; stderr ends:\nrun.sh: line 2: bwa: command not found\ncat: out.sam: No such file or "
            + "directory");

        Assert.Equal(("command-not-found", "run.sh: line 2: bwa: command not found"), (found.Rule.Id, found.Evidence));
    }

    [Fact]
    public void A_warning_is_not_taken_for_the_cause()
    {
        Diagnosis found = Reported.Failure(
            ErrorCode.ExitCode,
            "exit code 1; stderr ends:\nWARNING: cache: Permission denied\nTraceback (most recent call last):\n"
            + "  File \"a.py\", line 1\n    raise ValueError(x)\nValueError: negative count\ncleaning up");

        Assert.Equal(("unhandled-exception", "ValueError: negative count"), (found.Rule.Id, found.Evidence));
    }

    [Fact]
    public void A_line_of_dashes_is_no_evidence() => Assert.Equal(
        "no route found",
        Reported.Failure(ErrorCode.ExitCode, "exit code 1; stderr ends:\nfirst\nno route found\n------").Evidence);

    [Fact]
    public void A_failed_launch_is_shown_by_its_hint_and_not_by_its_symptoms()
    {
        StatusFacts facts =
            new() { Cause = StatusCause.ParallelLaunch, ExitCode = 1, Output = "srun: Name or service not known" };

        Diagnosis found = FailureClassifier.Of(ErrorCode.ExitCode, "exit code 1\nhint: call mpirun", facts);

        Assert.Equal(("parallel-launch", "hint: call mpirun"), (found.Rule.Id, found.Evidence));
    }

    [Fact]
    public void The_code_decides_before_the_text()
    {
        Diagnosis found = Reported.Failure(
            ErrorCode.TimedOut, "ran longer than its limit of 5 s; stderr ends:\nConnection refused");

        Assert.Equal(("time-limit", "ran longer than its limit of 5 s"), (found.Rule.Id, found.Evidence));
    }

    [Theory]
    [InlineData(false, "killed")]
    [InlineData(true, "out-of-memory")]
    public void A_kill_near_the_memory_request_is_out_of_memory(bool isNearLimit, string rule) => Assert.Equal(
        rule, Reported.Failure(ErrorCode.Signal, "ended by signal 9 (SIGKILL)", isNearLimit).Rule.Id);

    [Theory]
    [InlineData(StatusCause.WorkerLost, false, false)]
    [InlineData(StatusCause.WallTimeEnded, true, false)]
    [InlineData(StatusCause.WorkerOutOfMemory, false, true)]
    public void The_advice_for_a_lost_worker_follows_its_cause(StatusCause cause, bool namesTime, bool namesMemory)
    {
        string advice = FailureClassifier.Of(ErrorCode.JobLost, "", new() { Cause = cause, Worker = "w" }).Rule.Advice;

        Assert.Equal((namesTime, namesMemory), (advice.Contains(".Within"), advice.Contains("memory")));
    }

    [Fact]
    public void Every_code_is_classified_with_any_message()
    {
        string[] messages = ["", "\n", " ends:", "; ends:\n", "signal 99999999999999", "exit code -1\n\n"];

        Assert.All(
            Enum.GetValues<ErrorCode>().SelectMany(code => messages.Select(text => Reported.Failure(code, text))),
            found => Assert.NotEmpty(found.Rule.Advice));
    }

    [Fact]
    public void The_manual_lists_every_rule()
    {
        const BindingFlags Static = BindingFlags.Static | BindingFlags.NonPublic;
        string page = SourceTree.Repository.Find("docs/reference/analysis.md")!.Text;
        string[] ids =
        [
            .. typeof(FailureRule).GetFields(Static).Select(field => field.GetValue(null)).OfType<FailureRule>()
                .Select(rule => rule.Id),
            .. WaitRule.All.Append(WaitRule.Unexplained).Select(rule => rule.Id),
            .. typeof(Finding).Assembly.GetTypes()
                .Where(
                    type => type.Namespace == typeof(Finding).Namespace
                        && type.Name.EndsWith("Rule", StringComparison.Ordinal))
                .SelectMany(type => type.GetFields(Static))
                .Where(field => field is { IsLiteral: true, IsAssembly: true })
                .Select(field => field.GetRawConstantValue()).OfType<string>(),
        ];

        Assert.Contains("straggler", ids);
        Assert.All(ids, id => Assert.Contains($"`{id}`", page, StringComparison.Ordinal));
    }
}
