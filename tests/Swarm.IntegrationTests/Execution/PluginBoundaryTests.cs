using System.Reflection;
using Swarm.Agent.Execution.PluginCalls;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Plugins;
using Xunit;

namespace Swarm.IntegrationTests.Execution;

/// <summary>A plugin whose members throw or return null fails its attempts, not the agent.</summary>
public sealed class PluginBoundaryTests
{
    [Theory]
    [InlineData("Begin")]
    [InlineData("get_WaitsElsewhere")]
    [InlineData("get_EnclosesElsewhere")]
    [InlineData("get_ProgramsTalk")]
    [InlineData("Check")]
    [InlineData("NeedsFolder")]
    [InlineData("ThreadsPerProgram")]
    [InlineData("PrepareAsync")]
    [InlineData("ExecuteAsync")]
    [InlineData("null")]
    public async Task A_fault_in_a_member_fails_the_attempt(string member)
    {
        await using TestNet net = new();
        net.Plugins.Add(Broken.At(member));

        ActivityOutcome.Failed failed = await net.Add("alpha").Fail(Orders.Single(Orders.Spec("odd", [], null)));

        Assert.Equal(ErrorCode.PluginFailed, failed.Code);
        Assert.Contains(member == "null" ? "no outcome" : $"bug in {member}", failed.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("get_Name")]
    [InlineData("ReportAsync")]
    public async Task A_fault_at_the_start_makes_the_plugin_unusable(string member)
    {
        await using PluginCatalog catalog = new([Broken.At(member)]);

        PluginReport report = Assert.Single(await catalog.ReportAsync(CancellationToken.None)).Value;

        Assert.False(report.IsUsable);
        Assert.Contains($"bug in {member}", Assert.Single(report.Findings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(typeof(GuardedPlugin), typeof(IActivityPlugin))]
    [InlineData(typeof(GuardedPilotHost), typeof(IPilotHost))]
    [InlineData(typeof(GuardedMover), typeof(IDataMover))]
    public void A_boundary_forwards_every_member_of_its_contract(Type boundary, Type contract) =>
        Assert.All(
            boundary.GetInterfaceMap(contract).TargetMethods, one => Assert.NotEqual(contract, one.DeclaringType));

    /// <summary>A plugin with one member that throws. Disposing of it always throws.</summary>
#pragma warning disable CA1852 // DispatchProxy derives from it at run time
    internal class Broken : DispatchProxy
#pragma warning restore CA1852
    {
        private string _member = "";

        internal interface IDisposablePlugin : IActivityPlugin, IAsyncDisposable;

        internal static IActivityPlugin At(string member)
        {
            IDisposablePlugin plugin = Create<IDisposablePlugin, Broken>();
            ((Broken)plugin)._member = member;
            return plugin;
        }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => targetMethod!.Name switch
        {
            var name when name == _member || name == "DisposeAsync" => throw new FormatException($"bug in {name}"),
            "get_Name" => "odd",
            "Begin" => null,
            "Check" => Array.Empty<string>(),
            "ReportAsync" => new ValueTask<PluginReport>(new PluginReport(true, "", [])),
            "PrepareAsync" => new ValueTask<PluginOutcome>(PluginOutcome.Done),
            _ => Activator.CreateInstance(targetMethod.ReturnType),
        };
    }
}
