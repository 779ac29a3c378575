using Swarm.Agent.Configuration;
using Swarm.Core.Primitives;
using Swarm.Core.Views;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core.Membership;

public sealed class AgreementOptionsTests
{
    [Fact]
    public void The_loss_wait_goes_into_the_rules_of_the_founding_entry()
    {
        Assert.Equal(ReplayLimits.Default, new AgreementOptions().Rules.Limits);
        Assert.Equal(
            2_000_000, new AgreementOptions { LossWait = TimeSpan.FromSeconds(2) }.Rules.Limits.LossWaitMicros);
    }

    [Fact]
    public void A_value_out_of_range_is_refused_with_its_key_and_the_remedy()
    {
        Assert.Equal(
            "'agreement.deadAfter' is 0.1 s: use 1.5 s to 1 h",
            Refusal(() => new AgreementOptions { DeadAfter = TimeSpan.FromSeconds(0.1) }.DeadAfterMicros));
        Assert.Equal(
            $"'agreement.maxProtocol' is 23: use {ProtocolVersion.Previous} to {ProtocolVersion.Latest}",
            Refusal(() => new AgreementOptions { MaxProtocol = 23 }.Protocol));
    }

    [Fact]
    public void The_check_before_a_restart_finds_such_a_value() => Assert.Equal(
        ["The setting 'agreement.deadAfter' is 0 s: use 1.5 s to 1 h."],
        new AgentOptionsValidator().Validate(null, new() { Agreement = new() { DeadAfter = TimeSpan.Zero } }).Failures);

    private static string Refusal(Func<object> read) => Assert.Throws<SwarmException>(read).Message;
}
