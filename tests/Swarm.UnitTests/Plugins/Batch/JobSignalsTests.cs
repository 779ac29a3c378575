using System.Diagnostics;
using Swarm.Plugins.Batch;
using Swarm.Plugins.Batch.Flux;
using Xunit;

namespace Swarm.UnitTests.Plugins.Batch;

/// <summary>The shell functions that pass signals on. On many clusters <c>/bin/sh</c> is Bash.</summary>
public sealed class JobSignalsTests
{
    [Theory]
    [Trait("Tier", "Full")]
    [InlineData("TERM $swarm_of", 143)]
    [InlineData("TERM 0", 143)]
    [InlineData("TERM $PPID; while kill -0 $PPID 2>/dev/null; do :; done; kill -TERM $swarm_of", 143, "sh")]
    [InlineData("USR1 $swarm_of", 85)]
    [InlineData("USR1 0", 138)]
    public Task A_program_in_a_pipe_gets_a_signal_once_and_is_awaited(
        string signal, int exitCode, string shell = "bash --posix") => SavesAsync(signal, exitCode, shell);

    [Fact]
    [Trait("Tier", "Full")]
    public Task A_program_outlasts_the_hang_up_of_flux_batch() => SavesAsync(
        "TERM $swarm_of", 143, "sh", new FluxSystem().Prologue(new() { Nodes = 2 }, []), whileSaving: "kill -HUP 0;");

    private static async Task SavesAsync(
        string signal, int exitCode, string shell, string prologue = "", string whileSaving = "")
    {
        // It sends the signal when the supervisor has its second child, the witness.
        string program = $"""
            trap '{whileSaving} sleep 0.5 && echo saved >&2; exit 85' TERM USR1
            until [ $(wc -w </proc/$swarm_of/task/$swarm_of/children) = 2 ]; do sleep 0.05; done
            kill -{signal}
            for i in $(seq 600); do sleep 0.1; done
            """;
        string script = $"{JobSignals.Functions}{prologue}{JobSignals.FindByVariable}{JobSignals.RunArguments}"
            + "echo \"ended with $swarm_code\" >&2";
        string[] step = ["bash", "-ec", "set -o pipefail; sh -c \"$0\" | cat; :", program];
        ProcessStartInfo start = new("setsid", [.. shell.Split(' '), "-c", script, "swarm", .. step])
        {
            RedirectStandardError = true,
        };

        using Process supervisor = Process.Start(start)!;
        string errors = await supervisor.StandardError.ReadToEndAsync().WaitAsync(TimeSpan.FromMinutes(2));

        Assert.EndsWith($"saved\nended with {exitCode}\n", errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(15, null, true)]
    [InlineData(null, 138, true)]
    [InlineData(9, null, false)]
    [InlineData(null, 15, false)]
    [InlineData(null, 139, false)]
    [InlineData(null, null, false)]
    public void Only_the_signals_of_batch_systems_count(int? signal, int? exitCode, bool counts) =>
        Assert.Equal(counts, JobSignals.HasEnded(signal, exitCode));
}
