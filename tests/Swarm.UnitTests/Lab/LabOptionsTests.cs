using Swarm.Agent.Configuration;
using Xunit;

namespace Swarm.UnitTests.Lab;

public sealed class LabOptionsTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("swarm-lab-").FullName;

    private string Sites => Write("sites.csv", "site,Oslo,Salt Lake\nOslo,0,90\nSalt Lake,90,0\n");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void The_agent_name_determines_its_site()
    {
        LabSites sites = LabSites.Read(Sites);
        Assert.Equal(["oslo-1", "salt-lake-1", "oslo-2"], sites.NamesFor(3));
        string[] agents = ["oslo", "oslo-7", "salt-lake", "salt-lake-2", "lake-2", "oslo-a"];
        Assert.Equal([0, 0, 1, 1, -1, -1], agents.Select(sites.SiteOf));
        Assert.Equal(TimeSpan.FromMilliseconds(90), sites.Between(0, 1));
        Assert.Equal(TimeSpan.Zero, sites.Between(1, 1));
    }

    [Fact]
    public void The_last_matching_loss_rule_applies()
    {
        LabLosses losses = LabLosses.Read(Write("losses", "# all\n* * 5\noslo * 80   # a site\n\n* lima-2 0\n"));
        Assert.Equal(0.05, losses.Of(("rome-1", "rome"), ("lima-1", "lima")));
        Assert.Equal(0.8, losses.Of(("oslo-3", "oslo"), ("lima-1", "lima")));
        Assert.Equal(0, losses.Of(("oslo-3", "oslo"), ("lima-2", "lima")));
        Assert.Equal(0, LabLosses.None.Of(("a", "a"), ("b", "b")));
    }

    [Fact]
    public void A_rule_can_delay_or_cut()
    {
        LabLosses losses = LabLosses.Read(Write("losses", "a b 0 25 5\nb a cut\n"));
        Assert.Equal(
            new LabRule(0, IsCut: false, TimeSpan.FromMilliseconds(25), TimeSpan.FromMilliseconds(5)),
            losses.RuleFor(("a", "a"), ("b", "b")));
        Assert.True(losses.RuleFor(("b", "b"), ("a", "a")).IsCut);
        Assert.Throws<FormatException>(() => LabLosses.Read(Write("losses", "a b 0,5")));
    }

    [Fact]
    public void The_default_options_are_valid() => Assert.Empty(new LabOptions().GetProblems("anybody"));

    [Theory]
    [InlineData("mars-1", 0, null, "no site for an agent called 'mars-1'", "oslo-1")]
    [InlineData("oslo-1", 1.5, null, "lab.jitter", "0 to 1")]
    [InlineData("oslo-1", 0, "* 5", "line 1", "FROM TO PERCENT")]
    [InlineData("oslo-1", 0, "* * 101", "line 1", "FROM TO PERCENT")]
    public void Invalid_options_are_refused_with_a_remedy(
        string agent, double jitter, string? losses, params string[] words)
    {
        LabOptions options = new()
        {
            Latencies = Sites,
            Jitter = jitter,
            Losses = losses is null ? null : Write("losses", losses),
        };
        string problem = Assert.Single(options.GetProblems(agent));
        Assert.All(words, word => Assert.Contains(word, problem));
    }

    [Fact]
    public void A_matrix_that_is_missing_or_wrong_is_refused_with_the_reason()
    {
        Assert.Contains("lab.latencies", Assert.Single(new LabOptions { Latencies = "/no/such" }.GetProblems("a")));
        string wrong = Write("wrong.csv", "site,a,b\na,0,-1\nb,nan,0\n");
        Assert.Contains("'a' to 'b'", Assert.Single(new LabOptions { Latencies = wrong }.GetProblems("a")));
        Assert.Contains("lab.latencies", Assert.Single(new LabOptions { Jitter = 0.5 }.GetProblems("a")));
    }

    private string Write(string name, string text)
    {
        string path = Path.Combine(_folder, name);
        File.WriteAllText(path, text);
        return path;
    }
}
