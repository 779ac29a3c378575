using Swarm.IntegrationTests.Sites;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Sdk;
using Xunit;

namespace Swarm.IntegrationTests.Agents;

/// <summary>A file is no more readable at another agent, site or client than its program made it.</summary>
[Trait("Run", "CI")]
public sealed class FileModeTests
{
    private const UnixFileMode Readers = UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_private_file_stays_private_wherever_it_goes()
    {
        await using LiveSite lab = await LiveSite.StartAsync("lab", ["desk", "scope"]);
        await using LiveSite hpc = await LiveSite.StartAsync("hpc", ["node"], LiveSite.Everyone("lab"));
        await lab.LinkAsync(hpc);
        string own = Path.Combine(lab.Swarm["scope"].Options.Fabric.Root, "own");
        await File.WriteAllTextAsync(own, "own");
        UnixFileMode usual = File.GetUnixFileMode(own) & Readers;
        File.SetUnixFileMode(own, UnixFileMode.UserRead);
        static ActivitySpec Transfer(string name, string to) =>
            Orders.Spec("transfer", [], to).Reads("activity://make", "scope://own") with { Name = name };

        // Many small files travel in one batch.
        CampaignGraph graph = Orders.Graph(
            [],
            Orders.Sh(
                "make",
                "mkdir d; cd d; for i in $(seq 10); do echo $i > $i; done; seq 30000 > big; "
                + "chmod 600 3 big; chmod 640 4",
                "d").On("scope"),
            Transfer("near", "desk://shelf"),
            Transfer("far", "site:hpc/node://shelf"));
        await lab.RunAsync(graph);
        using SwarmClient client = lab.Connect();
        string saved = Path.Combine(lab.Agent.Options.State, "saved");
        await client.Find($"{graph.Id}/near").SaveIntoAsync(saved);

        string[] names = ["1", "3", "4", "big", "own"];
        foreach (string root in new[] { lab.Swarm["desk"].Options.Fabric.Root, hpc.Agent.Options.Fabric.Root, saved })
        {
            Assert.Equal(
                [usual, UnixFileMode.None, usual & UnixFileMode.GroupRead, UnixFileMode.None, UnixFileMode.None],
                names.Select(name => File.GetUnixFileMode(Path.Combine(root, "shelf", name)) & Readers));
        }
    }
}
