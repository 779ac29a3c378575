using Swarm.Cli;
using Swarm.Cli.Agent;
using Xunit;

namespace Swarm.UnitTests.Cli;

/// <summary>A changed <c>fabric.root</c> does not leave an agent's data behind.</summary>
public sealed class RootRecordTests : IDisposable
{
    private readonly string _state = Directory.CreateTempSubdirectory("swarm-root-").FullName;

    public void Dispose() => Directory.Delete(_state, recursive: true);

    [Fact]
    public void Another_root_is_refused_only_while_the_data_is_in_the_last_one()
    {
        RootRecord.Update(_state, $"{_state}/unused");
        RootRecord.Update(_state, $"{_state}/old");
        Directory.CreateDirectory($"{_state}/old/campaigns/first");

        Assert.Contains(
            $"data is in '{_state}/old'",
            Assert.Throws<HostConfigurationException>(() => RootRecord.Update(_state, $"{_state}/new")).Message);

        Directory.Move($"{_state}/old", $"{_state}/new");
        RootRecord.Update(_state, $"{_state}/new");
        Assert.Equal($"{_state}/new", File.ReadAllText($"{_state}/last-root"));
    }
}
