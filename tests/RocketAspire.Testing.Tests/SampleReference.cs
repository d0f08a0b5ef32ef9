using RocketAspire.Testing.Chaos;
using RocketAspire.Testing.Injection;

namespace RocketAspire.Testing.Tests;

/// <summary>A run without faults that has a place for each variant of a fault.</summary>
internal static class SampleReference
{
    public static ReferenceRun Create()
    {
        var reference = new ReferenceRun();
        (reference.Services["parcels"], reference.Services["books"]) = ("worker", "books");
        (reference.Members["parcels"], reference.Members["books"]) = (2, 2);
        reference.Ordered.Add("books");
        reference.Exclusive.Add("books");
        for (var number = 1; number <= 6; number++)
        {
            var call = new TrackedMessage($"api>POST /orders {number:000000}", "", "POST /orders", "");
            AddCommit(call, null, "api");
            reference.Messages.Add(call);
            reference.Messages.Add(Message($"{call.Name}>placed", "Orders:placed", "parcels", "worker"));
            reference.Messages.Add(Message($"{call.Name}>booked", "Books", "books", "books"));
            reference.Messages.Add(Message($"{call.Name}>paid", "Orders:paid", "parcels", "worker"));
            reference.Messages[^1].IsInTransaction = true;
        }

        return reference;
    }

    private static TrackedMessage Message(string name, string type, string group, string service)
    {
        var message = new TrackedMessage(name, type.Split(':')[0], type, "") { Sender = "api", IsSent = true };
        message.Receivers[group] = true;
        message.Spots[new(FaultKind.CrashBeforeSend, null, null)] = "api";
        message.Spots[new(FaultKind.CrashAfterSend, null, null)] = "api";
        message.Spots[new(FaultKind.CrashAtMark, group, "saved 1")] = service;
        AddCommit(message, group, service);
        return message;
    }

    private static void AddCommit(TrackedMessage subject, string? group, string service)
    {
        subject.Spots[new(FaultKind.CrashBeforeCommit, group, "commit 1")] = service;
        subject.Spots[new(FaultKind.CrashAfterCommit, group, "commit 1")] = service;
        subject.Spots[new(FaultKind.FailedCommit, group, "commit 1")] = service;
    }
}
