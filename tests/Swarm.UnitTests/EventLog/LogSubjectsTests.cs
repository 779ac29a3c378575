using FsCheck;
using FsCheck.Fluent;
using Swarm.Agent.Configuration;
using Swarm.Agent.EventLog.Connection;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.EventLog;

/// <summary>A log subject identifies its author unambiguously.</summary>
public sealed class LogSubjectsTests
{
    private static readonly LogSubjects Subjects = new("s1");

    [Fact]
    public void The_author_is_read_back_from_the_subject()
    {
        AgentId author = AgentId.Parse("hpc-1");
        string subject = Subjects.Of(author, new LogEntry.Leaving(new Incarnation(3)));

        Assert.Equal("_R_.swarm.s1.log.hpc-1.leaving", subject);
        Assert.True(Subjects.TryAuthor(subject, out AgentId read));
        Assert.Equal(author, read);
    }

    [Theory]
    [InlineData("_R_.swarm.s2.log.hpc.leaving")]
    [InlineData("_R_.swarm.s1.log.hpc")]
    [InlineData("_R_.swarm.s1.log.hpc.a.b")]
    [InlineData("_R_.swarm.s1.log.HPC.leaving")]
    [InlineData("_R_.swarm.s1.log..leaving")]
    public void Other_subjects_have_no_author(string subject) => Assert.False(Subjects.TryAuthor(subject, out _));

    [Fact]
    public void Parsing_arbitrary_text_never_throws() =>
        Check.QuickThrowOnFailure(Prop.ForAll<string>(
            ArbMap.Default.ArbFor<string>(),
            text => Subjects.TryAuthor(text ?? "", out AgentId author) == (author.Text.Length > 0)));

    [Theory]
    [InlineData("")]
    [InlineData("a.b")]
    [InlineData("a>")]
    [InlineData("a b")]
    [InlineData("a-name-that-has-more-than-32-marks")]
    public void A_swarm_name_is_one_plain_token(string name)
    {
        SwarmException refused = Assert.Throws<SwarmException>(() => new LogSubjects(name));

        Assert.Contains("pool.name", refused.Message, StringComparison.Ordinal);
        Assert.False(new PoolOptions { Name = name }.HasName);
    }

    [Fact]
    public void Different_swarms_share_no_stream_or_subject()
    {
        LogSubjects other = new("s2");

        Assert.Equal(("SWARM_LOG_s1", "SWARM_BLOBS_s1"), (Subjects.Stream, Subjects.Blobs));
        Assert.NotEqual(Subjects.BlobStream, other.BlobStream);
        Assert.NotEqual(Subjects.All, other.All);
        Assert.True(new PoolOptions().HasName);
    }
}
