using Microsoft.Extensions.Logging.Abstractions;
using Swarm.Agent.Control.Receipts;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Control;

/// <summary>The file in which an agent remembers what the log has accepted.</summary>
public sealed class ReceiptFileTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("swarm-receipts-").FullName;

    private string FilePath => $"{_folder}/receipts/log";

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void A_file_of_format_24_opens()
    {
        File.WriteAllText(
            $"{_folder}/old", "trigger\t9\t90\tframes\tbob\t\tlost\ncampaign\t7\t70\tc7\tann\tliver, é\taccepted\n");

        ReceiptFile file = new($"{_folder}/old", NullLogger.Instance);

        Assert.Equal([new Receipt(true, 9, 90, "frames", "bob", "") { IsLost = true }], file.Lost);
        Assert.Equal([Campaign(7)], file.Accepted);
    }

    [Fact]
    public void A_write_that_was_cut_anywhere_costs_no_other_receipt()
    {
        Open().Add(Campaign(1));
        for (int length = 0; length < Campaign(2).Line.Length - 1; length++)
        {
            File.WriteAllText(FilePath, Campaign(1).Line + Campaign(2).Line[..length]);

            Open().Add(Campaign(3));

            Assert.Equal([Campaign(1), Campaign(3)], Open().Accepted);
        }
    }

    [Fact]
    public void A_replay_adds_nothing_twice()
    {
        Array.ForEach([1, 2, 1, 2, 3], number => Open().Add(Campaign(number)));

        Assert.Equal([Campaign(1), Campaign(2), Campaign(3)], Open().Accepted);
    }

    [Fact]
    public void New_receipts_displace_old_ones_but_not_lost_ones()
    {
        ReceiptFile file = Open();
        file.Settle([], [Campaign(1)]);
        Receipt[] all = [.. Enumerable.Range(2, 6000).Select(Campaign)];

        Array.ForEach(all, file.Add);

        Assert.InRange(Open().Accepted.Length, 5000, 5500);
        Assert.Equal(all[^5000..], Open().Accepted[^5000..]);
        Assert.Equal("c1", Assert.Single(Open().Lost).Id);
    }

    [Theory]
    [InlineData("ann", 60, 0)]
    [InlineData("bob", 60, 1)]
    [InlineData("ann", 40, 1)]
    public void Only_its_owners_later_submission_makes_up_for_a_lost_one(string owner, long micros, int left)
    {
        Open().Settle([], [new Receipt(false, 5, 50, "frames", "ann", "")]);

        Open().Add(new Receipt(false, 3, micros, "frames", owner, ""));

        Assert.Equal(left, Open().Lost.Count);
    }

    [Fact]
    public void A_receipt_that_another_restore_brings_back_can_be_lost_again()
    {
        Open().Settle([Campaign(1)], [Campaign(2)]);

        Open().Settle([Campaign(1), .. Open().Lost, Campaign(1), Campaign(3)], []);

        Assert.Equal([Campaign(1), Campaign(2), Campaign(3)], Open().Accepted);
        Assert.Empty(Open().Lost);
    }

    [Fact]
    public void An_unwritable_file_refuses_to_forget_and_catches_up_later()
    {
        ReceiptFile file = Open();
        File.WriteAllText($"{_folder}/receipts", "in the way");
        file.Settle([], [Campaign(9)]);
        file.Add(Campaign(1));

        Assert.Contains("cannot be written", Assert.Throws<SwarmException>(() => file.Forget(_ => true)).Message);
        File.Delete($"{_folder}/receipts");
        file.Add(Campaign(2));

        Assert.Equal([Campaign(1), Campaign(2)], Open().Accepted);
        Assert.Equal("c9", Assert.Single(Open().Lost).Id);
    }

    private static Receipt Campaign(int number) =>
        new(false, (ulong)number, number * 10, $"c{number}", "ann", "liver, é");

    private ReceiptFile Open() => new(FilePath, NullLogger.Instance);
}
