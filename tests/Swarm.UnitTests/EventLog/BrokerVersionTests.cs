using NATS.Client.JetStream;
using NATS.Client.JetStream.Models;
using Swarm.Agent.EventLog.Connection;
using Swarm.Core.Messages;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.EventLog;

/// <summary>Differences between nats-server releases.</summary>
public sealed class BrokerVersionTests
{
    [Theory]
    [InlineData(429, 10167, true)]
    [InlineData(409, 10158, true)]
    [InlineData(400, 10060, false)]
    public void A_transient_refusal_makes_the_append_retryable(int status, int code, bool isTransient) =>
        Assert.Equal(
            isTransient,
            BrokerErrors.OutcomeOf(new NatsJSApiException(new ApiError { Code = status, ErrCode = code }))
                is AppendOutcome.Unknown);

    [Theory]
    [InlineData("2.9.10", true)]
    [InlineData("2.10.29", true)]
    [InlineData("2.12.5-RC.1", true)]
    [InlineData("2.15.0", false)]
    [InlineData("2.16.0-RC.1", false)]
    [InlineData(null, false)]
    public void Releases_before_the_supported_line_get_a_warning(string? version, bool warns) =>
        Assert.Equal(warns, BrokerAdvisory.For(version) is not null);

    [Fact]
    public void No_agent_has_a_permission_to_restore_which_2_10_would_extend_to_all_streams() => Assert.All(
        BrokerPermissions.Publish(new LogSubjects("lab"), AgentId.Parse("a"))
            .Where(subject => subject.StartsWith("$JS.", StringComparison.Ordinal)),
        subject => Assert.Matches(@"^\$JS\.API\.(STREAM\.(INFO|MSG\.GET)|CONSUMER)\.", subject));
}
