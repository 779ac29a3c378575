using Swarm.Cli.Debugging;
using Swarm.Model;
using Swarm.Sdk;
using Xunit;

namespace Swarm.UnitTests.Cli;

/// <summary>Which program <c>swarm activity debug</c> starts, and what it refuses.</summary>
public sealed class DebugProgramTests
{
    [Theory]
    [InlineData("function")]
    [InlineData("slurm")]
    public void A_function_is_called_by_swarm_and_can_wait_for_a_debugger(string plugin)
    {
        ActivitySpec spec = Spec(plugin, "swarm-call", "Train") with
        {
            Environment = new Dictionary<string, string> { ["SWARM_CALL"] = "{}" },
        };

        DebugProgram program = DebugProgram.Of(spec, waitsForDebugger: true);

        Assert.Equal([.. SelfExecutable.ManagedPrefix(), "call-function", "Train"], program.Words);
        Assert.Equal("1", program.Variables["SWARM_WAIT_FOR_DEBUGGER"]);
        Assert.Equal(spec.Environment, DebugProgram.Of(spec, waitsForDebugger: false).Variables);
    }

    [Fact]
    public void A_function_that_waits_for_a_debugger_leaves_its_container()
    {
        ActivitySpec spec = Spec("function", "swarm-call", "Train") with
        {
            Environment = new Dictionary<string, string> { ["SWARM_CALL"] = "{}" },
            Options = new Dictionary<string, string> { [CommonOptions.Container] = "image.tar" },
        };

        DebugProgram program = DebugProgram.Of(spec, waitsForDebugger: true);

        Assert.Equal(spec.Options, DebugProgram.Of(spec, waitsForDebugger: false).Options);
        Assert.Empty(program.Options);
        Assert.StartsWith(
            "its container is not reproduced",
            Assert.Single(program.Omissions),
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("dask", "", false, "its plugin 'dask' does not start one plain program")]
    [InlineData("expand", "", false, "name an activity of its body")]
    [InlineData("slurm", "count", false, "a program for each element")]
    [InlineData("function", "", false, "a method of a published program")]
    [InlineData("shell", "", true, "is not a C# function. Leave out --wait-for-debugger")]
    public void A_refusal_has_its_reason(string plugin, string option, bool waits, string reason)
    {
        ActivitySpec spec = Spec(plugin, "a", "b") with { Options = new Dictionary<string, string> { [option] = "2" } };

        FormatException refusal = Assert.Throws<FormatException>(() => DebugProgram.Of(spec, waits));

        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }

    private static ActivitySpec Spec(string plugin, params string[] arguments) =>
        new() { Name = "fit", Plugin = plugin, Arguments = arguments };
}
